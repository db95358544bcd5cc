package io.quorate.app.upgrade;

import io.quorate.demo.sandbox.SandboxServer;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link ReleasedStoresTest} for the MySQL backend. */
class ReleasedStoresIT {

    private static final SandboxServer BACKEND = ReleasedStore.startBackend();

    @AfterAll
    static void stopBackend() {
        BACKEND.close();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = ".*_MYSQL")
    void loadsTheCompleteStateAndKeepsNewWrites(ReleasedStore store, @TempDir Path folder) throws Exception {
        ReleasedStoresTest.assertLoadsAndKeepsNewWrites(store, folder, Optional.of(BACKEND));
    }
}
