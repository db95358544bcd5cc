package io.quorate.app;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A hook that signals its start and then blocks the recovery until {@link #open} is called, for at most 30 seconds. */
final class HookGate {

    private final Path startedFile;
    private final Path releaseFile;

    HookGate(Path folder) {
        this.startedFile = folder.resolve("started");
        this.releaseFile = folder.resolve("open");
    }

    /** The shell command to configure as the hook. */
    String command() {
        return "touch " + startedFile + "; for i in $(seq 600); do [ -e " + releaseFile
                + " ] && exit 0; sleep 0.05; done; exit 1";
    }

    void awaitStarted() {
        FailoverFixture.awaitThat("the hook has started").until(() -> Files.exists(startedFile));
    }

    void open() {
        try {
            Files.createFile(releaseFile);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
