package io.quorate.demo.sandbox;

/**
 * A sandbox server could not be prepared, started, stopped or queried. The message names the server and may include the
 * end of its log.
 */
public class SandboxException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public SandboxException(String message) {
        super(message);
    }

    public SandboxException(String message, Throwable cause) {
        super(message, cause);
    }
}
