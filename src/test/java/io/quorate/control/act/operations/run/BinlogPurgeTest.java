package io.quorate.control.act.operations.run;

import static io.quorate.control.act.operations.executor.StepFailures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.BinlogPurge;
import io.quorate.control.act.operations.executor.ManualTasks;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Binary logs are purged only if all their readers are known replicas. */
class BinlogPurgeTest {

    private final FakeLogs logs = new FakeLogs();

    private Optional<String> purge(String file, OptionalInt maxReaders) throws ServerException {
        return failureOf(() -> BinlogPurge.run(
                logs,
                new BinlogStep.PurgeBinaryLogs(new InstanceKey("db1", 3306), file, maxReaders),
                new ManualTasks()));
    }

    @Test
    void purgesUpToTheFile() throws ServerException {
        assertThat(purge("bin.000002", OptionalInt.of(2))).isEmpty();
        assertThat(logs.files).containsExactly("bin.000002", "bin.000003");
    }

    @Test
    void refusesAndListsTheHostsIfAnUnknownClientReadsTheBinlog() throws ServerException {
        assertThat(purge("bin.000002", OptionalInt.of(1)))
                .contains(
                        "2 connection(s) are reading its binary log, but it has only 1 known replica(s); the readers' hosts: [db2, backup]");
        assertThat(logs.files).hasSize(3);
        assertThat(purge("bin.000002", OptionalInt.empty())).isEmpty();
    }

    @Test
    void listsTheExistingFilesIfTheGivenFileIsMissing() throws ServerException {
        assertThat(purge("bin.000009", OptionalInt.empty()))
                .contains("it has no binary log bin.000009; it has bin.000001 to bin.000003");
    }

    @Test
    void reportsFilesThatTheServerDidNotPurge() throws ServerException {
        logs.fileInUse = Optional.of("bin.000001");
        assertThat(purge("bin.000003", OptionalInt.of(2)))
                .get()
                .asString()
                .startsWith("the server did not purge bin.000001 and later files");
    }

    @Test
    void waitsForAFileThatIsInUseOnlyBriefly() throws ServerException {
        logs.fileInUse = Optional.of("bin.000001");
        logs.attemptsWhileInUse = 3;
        assertThat(purge("bin.000003", OptionalInt.of(2))).isEmpty();
        assertThat(logs.files).containsExactly("bin.000003");
    }

    @Test
    void anEmptyListOfFilesIsNoProofOfThePurge() throws ServerException {
        logs.hidesFilesAfterPurge = true;

        assertThat(purge("bin.000002", OptionalInt.empty())).isPresent();
    }

    private static final class FakeLogs implements EmptyBinaryLogs {

        private List<String> files = List.of("bin.000001", "bin.000002", "bin.000003");
        private Optional<String> fileInUse = Optional.empty();
        private boolean hidesFilesAfterPurge;
        private int attemptsWhileInUse = Integer.MAX_VALUE;

        @Override
        public List<BinaryLogFile> list() {
            return files.stream().map(name -> new BinaryLogFile(name, 100)).toList();
        }

        @Override
        public void purgeTo(String file) {
            String oldestRemainingFile = attemptsWhileInUse-- > 0 ? fileInUse.orElse(file) : file;
            files = hidesFilesAfterPurge
                    ? List.of()
                    : new ArrayList<>(files.subList(files.indexOf(oldestRemainingFile), files.size()));
        }

        @Override
        public List<String> dumpThreadHosts() {
            return List.of("db2", "backup");
        }
    }
}
