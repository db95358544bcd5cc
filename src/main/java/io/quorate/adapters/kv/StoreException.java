package io.quorate.adapters.kv;

/** A write to a store failed, or its outcome is unknown. Retrying is safe. */
public final class StoreException extends Exception {

    private static final long serialVersionUID = 1L;

    public StoreException(String message) {
        super(message);
    }

    public StoreException(String message, Throwable cause) {
        super(message, cause);
    }
}
