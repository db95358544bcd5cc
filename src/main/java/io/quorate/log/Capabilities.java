package io.quorate.log;

import io.quorate.raft.core.membership.Member;
import io.quorate.statemachine.Formats;
import java.util.List;

/** What the members of a Raft cluster advertise in their labels, learners included. */
record Capabilities(List<Member> members) {

    /** The label for the newest of the {@link Formats} that a node supports. */
    static final String FORMAT = "format";

    /** The newest format that every member supports. */
    int format() {
        int common = members.isEmpty() ? Formats.V1 : Formats.CURRENT;
        for (Member member : members) {
            common = Math.min(common, formatOf(member));
        }
        return common;
    }

    /** The IDs of the members that do not support a format. */
    List<String> lacking(int format) {
        return members.stream()
                .filter(member -> formatOf(member) < format)
                .map(member -> member.id().text())
                .toList();
    }

    private static int formatOf(Member member) {
        return (int) Math.min(Formats.CURRENT, number(member, FORMAT, Formats.V1));
    }

    private static long number(Member member, String label, long otherwise) {
        String text = member.labels().get(label);
        try {
            return text == null ? otherwise : Math.max(1, Long.parseLong(text));
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }
}
