package io.quorate.adapters.mysql.binlog;

import io.quorate.model.rewind.Irreversible;

/** Ends the checks of a rewind at the first obstacle. */
public final class IrreversibleException extends Exception {

    private static final long serialVersionUID = 1;

    private final Irreversible.Code code;

    public IrreversibleException(Irreversible.Code code, String reason) {
        super(reason);
        this.code = code;
    }

    public Irreversible obstacle() {
        return new Irreversible(code, String.valueOf(getMessage()));
    }
}
