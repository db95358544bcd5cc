package io.quorate.journal.sqlite;

import io.quorate.journal.store.JournalDamagedException;
import io.quorate.journal.store.JournalException;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Translates SQLite result codes into error messages with a remedy. */
final class SqliteFailure {

    private SqliteFailure() {}

    static JournalException explain(String store, String action, SQLiteException e) {
        return explain(store, action, e, String.valueOf(e.getMessage()));
    }

    static JournalException explain(String store, String action, SQLiteException e, String text) {
        SQLiteErrorCode code = e.getResultCode();
        // An extended code carries its basic code in the low byte.
        return switch (code.code & 0xff) {
            case 11 -> JournalDamagedException.inDatabase(store, "while " + action + ", SQLite reported '" + text + "'", e);
            case 26 -> JournalDamagedException.inDatabase(store, "it is not an SQLite database ('" + text + "')", e);
            case 13 -> failed(store, action, "the disk is full. Free some space, then restart", e);
            case 5, 6 -> failed(store, action, "another program has locked the file. Close that program", e);
            case 8, 14 ->
                failed(store, action, "the file cannot be written: " + text + ". Check its owner and mode", e);
            case 10 -> failed(store, action, "the disk reports an error: " + text + ". Check the disk and the system log", e);
            default -> failed(store, action, text, e);
        };
    }

    private static JournalException failed(String store, String action, String reason, SQLiteException e) {
        return new JournalException("The journal in " + store + " failed while " + action + ": " + reason + ".", e);
    }
}
