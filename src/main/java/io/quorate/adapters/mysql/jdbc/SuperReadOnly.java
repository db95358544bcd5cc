package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.sql.Cleanup;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner.SessionCallback;
import io.quorate.model.Verdict;
import java.sql.SQLException;

/** Clears {@code super_read_only} while {@code read_only} stays set. MariaDB 12 has {@code read_only = NO_LOCK_NO_ADMIN} instead. */
final class SuperReadOnly {

    private SuperReadOnly() {}

    /** MySQL only. */
    static boolean isOn(Session session) throws SQLException {
        return session.query("SELECT @@global.super_read_only AS is_on").stream()
                .anyMatch(row -> row.isYes("is_on"));
    }

    /** MySQL only. Leaves the variable as it was. */
    static <T> T runWithout(Session session, SuperReadOnlyPermit permit, SessionCallback<T> work) throws SQLException {
        if (!isOn(session)) {
            return work.run(session);
        }
        clear(session, permit, /* isMariaDb= */ false);
        return Cleanup.runWithCleanup(session, restoreStatement(/* isMariaDb= */ false), work);
    }

    static void clear(Session session, SuperReadOnlyPermit permit, boolean isMariaDb) throws SQLException {
        if (permit.mayClear() instanceof Verdict.Objection objection) {
            throw new SQLException("super_read_only was not cleared: " + objection.reason());
        }
        session.query(isMariaDb ? "SET GLOBAL read_only = 1" : "SET GLOBAL super_read_only = 0");
    }

    static String restoreStatement(boolean isMariaDb) {
        return isMariaDb ? "SET GLOBAL read_only = NO_LOCK_NO_ADMIN" : "SET GLOBAL super_read_only = 1";
    }

    /** The server enforces the timeout, so that the statement cannot take effect much later. */
    static void restore(Session session, boolean isMariaDb) throws SQLException {
        session.query("SET SESSION lock_wait_timeout = 1");
        Cleanup.runWithCleanup(
                session, "SET SESSION lock_wait_timeout = DEFAULT", _ -> session.query(restoreStatement(isMariaDb)));
    }
}
