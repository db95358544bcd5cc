package io.quorate.consensus.journal;

import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;

class SqliteJournalTest extends JournalContract {

    @TempDir
    static Path folder;

    @Override
    TestStore newStore() {
        return storeIn(folder);
    }

    /** Creates a store on a new file in the folder. */
    static TestStore storeIn(Path folder) {
        return storeAt(folder.resolve(UUID.randomUUID() + ".db"));
    }

    static TestStore storeAt(Path file) {
        return new TestStore(
                "sqlite.file = \"" + file + "\"",
                () -> DriverManager.getConnection("jdbc:sqlite:" + file + "?busy_timeout=5000"));
    }
}
