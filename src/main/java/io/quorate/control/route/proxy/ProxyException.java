package io.quorate.control.route.proxy;

/** A proxy did not answer or refused a command. The message is shown to operators, so it must contain no secret. */
public final class ProxyException extends Exception {

    private static final long serialVersionUID = 1L;

    public ProxyException(String message) {
        super(message);
    }

    public ProxyException(String message, Throwable cause) {
        super(message, cause);
    }
}
