package io.quorate.mysql.binlog;

import io.quorate.model.gtid.GtidSet;
import io.quorate.mysql.binlog.LoggedTransaction.XaPart;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the other parts of XA transactions in a stream of events. Not thread-safe. */
public final class XaPairs {

    private final Set<GtidSet> parts;
    private final Set<GtidSet> otherParts = new HashSet<>();
    private final Map<String, GtidSet> preparedByXid = new HashMap<>();
    private @Nullable LoggedTransaction current;

    /** @param parts one GTID each */
    public XaPairs(Set<GtidSet> parts) {
        this.parts = new HashSet<>(parts);
    }

    /** One GTID each. */
    public Set<GtidSet> otherParts() {
        return Set.copyOf(otherParts);
    }

    /** @return false if all other parts were found */
    public boolean accept(RawEvent event) {
        LoggedTransaction transaction = LoggedTransaction.startedBy(event).orElse(current);
        current = transaction;
        if (transaction != null && transaction.accept(event)) {
            current = null;
            transaction.xaPart().ifPresent(part -> add(transaction.gtid(), part));
        }
        return !parts.isEmpty();
    }

    private void add(GtidSet gtid, XaPart part) {
        if (part.kind() == XaPart.Kind.PREPARE) {
            preparedByXid.put(part.xid(), gtid);
            return;
        }
        GtidSet prepared = preparedByXid.remove(part.xid());
        if (parts.remove(gtid) && prepared != null) {
            otherParts.add(prepared);
        }
        if (parts.remove(prepared)) {
            otherParts.add(gtid);
        }
    }
}
