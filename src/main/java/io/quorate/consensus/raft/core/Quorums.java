package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Member;
import java.util.Arrays;
import java.util.function.ToLongFunction;

/** Computes majorities over all voters, including unreachable ones (§5.2, §5.3). */
final class Quorums {

    private Quorums() {}

    /** The highest value that a majority of the voters has reached; 0 if there are no voters. */
    static long majorityValue(Configuration configuration, ToLongFunction<Member> valueOfMember) {
        long[] values = new long[configuration.members().size()];
        int voterCount = 0;
        for (Member member : configuration.members()) {
            if (member.isVoter()) {
                values[voterCount++] = valueOfMember.applyAsLong(member);
            }
        }
        if (voterCount == 0) {
            return 0;
        }
        Arrays.sort(values, 0, voterCount);
        return values[voterCount - configuration.majority()];
    }
}
