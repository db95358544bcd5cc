package io.quorate.sandbox;

import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * One look at servers that can be reached, over a connection each, and what an operator would complain of. Nothing to
 * complain of is what every recovery has to come to, whatever happened: exactly one server takes writes, all others
 * replicate from it, directly or through one another, and none of them has a transaction that it lacks.
 */
public record RollCall(List<Entry> entries) {

    public RollCall {
        entries = List.copyOf(entries);
    }

    /**
     * A server as it answered.
     *
     * @param source where it replicates from, running or not; empty if it is no replica
     * @param received all transactions in its data or in its relay logs
     */
    public record Entry(
            SandboxServer server,
            boolean isReadOnly,
            Optional<InstanceKey> source,
            boolean isReplicating,
            String replicationError,
            GtidSet executed,
            GtidSet received) {}

    /** @throws SandboxException if one of them does not answer */
    public static RollCall of(Collection<SandboxServer> servers) {
        return new RollCall(servers.stream().map(RollCall::ask).toList());
    }

    /** Looks again and again until there is nothing to complain of; with the last complaints when time runs out. */
    public static RollCall settled(Collection<SandboxServer> servers, Duration atMost) {
        List<RollCall> last = new ArrayList<>(List.of(of(servers)));
        Poll.until(atMost, () -> {
            last.set(0, of(servers));
            return last.get(0).complaints().isEmpty();
        });
        return last.get(0);
    }

    private static Entry ask(SandboxServer server) {
        ReplicationSql sql = new ReplicationSql(server.installation());
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            boolean isReadOnly = !first(statement, "SELECT @@read_only").equals("0");
            GtidSet executed = GtidSet.parse(first(statement, sql.position()));
            try (ResultSet status = statement.executeQuery(sql.status())) {
                if (!status.next()) {
                    return new Entry(server, isReadOnly, Optional.empty(), false, "", executed, executed);
                }
                boolean isRunning = "Yes".equals(status.getString(sql.ioRunningColumn()))
                        && "Yes".equals(status.getString(sql.sqlRunningColumn()));
                String retrieved = server.distribution().isMariaDb() ? "Gtid_IO_Pos" : "Retrieved_Gtid_Set";
                return new Entry(
                        server,
                        isReadOnly,
                        Optional.of(new InstanceKey(
                                status.getString(sql.sourceColumn("Host")), status.getInt(sql.sourceColumn("Port")))),
                        isRunning,
                        (status.getString("Last_IO_Error") + " " + status.getString("Last_SQL_Error")).strip(),
                        executed,
                        GtidSet.parse(Objects.requireNonNullElse(status.getString(retrieved), ""))
                                .union(executed));
            }
        } catch (SQLException e) {
            throw new SandboxException(server + " does not answer: " + e.getMessage(), e);
        }
    }

    private static String first(Statement statement, String query) throws SQLException {
        try (ResultSet row = statement.executeQuery(query)) {
            return row.next() ? Objects.requireNonNullElse(row.getString(1), "") : "";
        }
    }

    /** All that take writes. */
    public List<SandboxServer> writable() {
        return entries.stream()
                .filter(entry -> !entry.isReadOnly())
                .map(Entry::server)
                .toList();
    }

    /** The only one that takes writes. */
    public Optional<SandboxServer> primary() {
        List<SandboxServer> writable = writable();
        return writable.size() == 1 ? Optional.of(writable.get(0)) : Optional.empty();
    }

    /** What any of them has received. */
    public GtidSet received() {
        return entries.stream().map(Entry::received).reduce(GtidSet.parse(""), GtidSet::union);
    }

    /** A sentence for each thing that is not as it should be. */
    public List<String> complaints() {
        return complaints(GtidSet.parse(""));
    }

    /** @param errant transactions that a test put on a replica on purpose */
    public List<String> complaints(GtidSet errant) {
        Optional<Entry> primary =
                primary().flatMap(server -> entryOf(server.key())).filter(entry -> !entry.isReplicating());
        if (primary.isEmpty()) {
            return List.of("not exactly one server takes writes, but " + writable() + " of " + describe());
        }
        List<String> all = new ArrayList<>();
        for (Entry entry : entries) {
            if (!entry.equals(primary.get())) {
                if (!entry.isReplicating() || !isBelow(entry, primary.get())) {
                    all.add(describe(entry) + " and is not below "
                            + primary.get().server());
                }
                GtidSet own =
                        entry.executed().subtract(primary.get().executed()).subtract(errant);
                if (!own.isEmpty() && !isNewer(own, primary.get())) {
                    all.add(entry.server() + " has transactions that "
                            + primary.get().server() + " lacks: " + own.toLine());
                }
            }
        }
        return all;
    }

    /** What the primary wrote after it was asked, and before the replica was. */
    private static boolean isNewer(GtidSet own, Entry primary) {
        return GtidSet.parse(primary.server().replication().position()).contains(own);
    }

    private boolean isBelow(Entry replica, Entry primary) {
        Set<InstanceKey> passed = new HashSet<>();
        Optional<Entry> above = Optional.of(replica);
        while (above.isPresent() && passed.add(above.get().server().key())) {
            if (above.get().equals(primary)) {
                return true;
            }
            above = above.get().source().flatMap(this::entryOf);
        }
        return false;
    }

    private Optional<Entry> entryOf(InstanceKey key) {
        return entries.stream()
                .filter(entry -> entry.server().key().equals(key))
                .findFirst();
    }

    /** All of them, one after the other. */
    public String describe() {
        return String.join("; ", entries.stream().map(RollCall::describe).toList());
    }

    private static String describe(Entry entry) {
        return entry.server().key()
                + (entry.isReadOnly() ? " is read-only" : " takes writes")
                + entry.source()
                        .map(source -> (entry.isReplicating() ? ", replicates from " : ", does not replicate from ")
                                + source
                                + (entry.replicationError().isEmpty() ? "" : " (" + entry.replicationError() + ")"))
                        .orElse(", has no source");
    }
}
