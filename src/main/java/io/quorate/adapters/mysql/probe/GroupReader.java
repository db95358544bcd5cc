package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.GroupMembership;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Reads a server's Group Replication membership. Members are identified by the names that they report to each other.
 * Source: MySQL manual, "The replication_group_members Table".
 */
final class GroupReader {

    private GroupReader() {}

    /** Empty if the server is in no group: there are no rows, or only its own row with state OFFLINE. */
    static Optional<GroupMembership> read(Row variables, List<Row> rows, UnaryOperator<String> hostResolver) {
        String ownUuid = variables.textOrEmpty("server_uuid");
        boolean isSinglePrimary = variables.isYes("group_replication_single_primary_mode");
        Optional<Row> ownRow = Optional.empty();
        Optional<InstanceKey> primary = Optional.empty();
        List<InstanceKey> otherMembers = new ArrayList<>();
        for (Row row : rows) {
            if (row.textOrEmpty("member_state").equals("OFFLINE")) {
                continue;
            }
            InstanceKey key = new InstanceKey(
                    hostResolver.apply(row.textOrEmpty("member_host")), (int) row.numberOrZero("member_port"));
            if (isSinglePrimary && row.textOrEmpty("member_role").equals("PRIMARY")) {
                primary = Optional.of(key);
            }
            if (row.textOrEmpty("member_id").equalsIgnoreCase(ownUuid)) {
                ownRow = Optional.of(row);
            } else {
                otherMembers.add(key);
            }
        }
        Optional<InstanceKey> groupPrimary = primary;
        return ownRow.map(row -> new GroupMembership(
                variables.textOrEmpty("group_replication_group_name"),
                isSinglePrimary,
                row.textOrEmpty("member_state"),
                row.textOrEmpty("member_role"),
                otherMembers,
                groupPrimary));
    }
}
