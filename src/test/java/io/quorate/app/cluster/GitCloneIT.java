package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's first command in a fresh clone of the committed sources. */
@Tag("long")
class GitCloneIT {

    @Test
    void theFailoverDemoBuildsAndRunsInAFreshClone(@TempDir Path cloneFolder) {
        assumeTrue(Files.exists(Path.of(".git")), "the sources are not a git repository");
        Commands.run("git", "clone", "--quiet", "--depth=1", Path.of("").toUri().toString(), cloneFolder.toString());

        // The demo fails unless exactly one server is writable and the replicas receive its writes.
        Commands.Outcome demo = Commands.runUnchecked(
                List.of("env", "--chdir=" + cloneFolder, "timeout", "20m", "bin/quorate", "demo", "--failover"));

        assertThat(demo.status()).as(demo.output()).isZero();
        assertThat(demo.output()).contains("SIGKILL");
        assertThat(Commands.run("git", "-C", cloneFolder.toString(), "status", "--porcelain"))
                .isEmpty();
    }
}
