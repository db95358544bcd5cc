package io.quorate.cli;

/** The command cannot produce its result, for example because the queried node does not know the leader. */
final class CommandFailedException extends RuntimeException {

    private static final long serialVersionUID = 1;

    CommandFailedException(String message) {
        super(message);
    }
}
