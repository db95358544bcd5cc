package io.quorate.consensus.journal.sqlite;

import io.quorate.consensus.journal.store.JournalDamagedException;
import io.quorate.consensus.journal.store.JournalException;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Translates SQLite result codes into error messages with a remedy. */
final class SqliteFailure {

    private SqliteFailure() {}

    static JournalException explain(String storeName, String action, SQLiteException e) {
        return explain(storeName, action, e, String.valueOf(e.getMessage()));
    }

    static JournalException explain(String storeName, String action, SQLiteException e, String message) {
        SQLiteErrorCode code = e.getResultCode();
        // An extended code carries its basic code in the low byte.
        return switch (code.code & 0xff) {
            case 11 ->
                JournalDamagedException.inDatabase(
                        storeName, "while " + action + ", SQLite reported '" + message + "'", e);
            case 26 ->
                JournalDamagedException.inDatabase(storeName, "it is not an SQLite database ('" + message + "')", e);
            case 13 -> journalException(storeName, action, "the disk is full. Free some space, then restart", e);
            case 5, 6 ->
                journalException(storeName, action, "another program has locked the file. Close that program", e);
            case 8, 14 ->
                journalException(
                        storeName, action, "the file cannot be written: " + message + ". Check its owner and mode", e);
            case 10 ->
                journalException(
                        storeName,
                        action,
                        "the disk reports an error: " + message + ". Check the disk and the system log",
                        e);
            default -> journalException(storeName, action, message, e);
        };
    }

    private static JournalException journalException(
            String storeName, String action, String reason, SQLiteException e) {
        return new JournalException("The journal in " + storeName + " failed while " + action + ": " + reason + ".", e);
    }
}
