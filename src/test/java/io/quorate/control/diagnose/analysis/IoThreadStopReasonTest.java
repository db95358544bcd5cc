package io.quorate.control.diagnose.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ThreadState;
import io.quorate.model.Topologies;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IoThreadStopReasonTest {

    @ParameterizedTest
    @CsvSource({
        "2003, This was attempt 10/10, STOPPED, RUNNING, RETRIES_EXHAUSTED",
        "2003, This was attempt 10/10, STOPPED, STOPPED, RETRIES_EXHAUSTED",
        "2003, This was attempt 3/10, STOPPED, RUNNING, STOPPED_BY_OPERATOR",
        "2003, This was attempt 3/0, STOPPED, RUNNING, STOPPED_BY_OPERATOR",
        "2003, retry-time: 60 retries: 10, STOPPED, RUNNING, RETRIES_PROBABLY_EXHAUSTED",
        "2003, retry-time: 60 retries: 10, STOPPED, STOPPED, STOPPED_BY_OPERATOR",
        "2003, This was attempt 10/10, CONNECTING, RUNNING, NOT_APPLICABLE",
        "1045, This was attempt 10/10, STOPPED, RUNNING, NOT_APPLICABLE"
    })
    void usesTheLastErrorAndTheSqlThreadStateToInferWhyTheIoThreadStopped(
            int errorNumber,
            String message,
            ThreadState ioThreadState,
            ThreadState sqlThreadState,
            IoThreadStopReason expected) {
        ReplicationChannel channel = Topologies.parse("db1\n+ db2")
                .member(Topologies.key("db2"))
                .flatMap(Member::instance)
                .flatMap(Instance::channel)
                .orElseThrow()
                .withConnectionError(new ReplicationError(errorNumber, message));

        assertThat(IoThreadStopReason.of(channel.withSourceAndThreads(channel.source(), ioThreadState, sqlThreadState)))
                .isEqualTo(expected);
    }
}
