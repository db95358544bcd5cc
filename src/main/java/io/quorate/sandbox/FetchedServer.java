package io.quorate.sandbox;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Locates a server that {@code bin/fetch-servers} unpacked with its libraries, or that is installed on the system. A
 * server from a Debian package needs its own dynamic loader; a server from conda-forge finds its libraries itself.
 */
final class FetchedServer {

    private static final Path SYSTEM_MARIADB = Path.of("/usr/sbin/mariadbd");

    private FetchedServer() {}

    static Installation find(ServerDistribution distribution, Path base) {
        Path server = base.resolve(distribution.isMariaDb() ? "usr/sbin/mariadbd" : "usr/sbin/mysqld");
        if (Files.isExecutable(server)) {
            return ofDebian(distribution, base, server);
        }
        Path ofCondaForge = base.resolve("bin/mysqld");
        if (Files.isExecutable(ofCondaForge)) {
            return new Installation(
                    distribution, 0, base, ofCondaForge, List.of(), Optional.empty(), base.resolve("share/mysql"));
        }
        if (distribution == ServerDistribution.MARIADB_10_11 && Files.isExecutable(SYSTEM_MARIADB)) {
            return new Installation(
                    distribution, 0, Path.of("/usr"), SYSTEM_MARIADB, List.of(), Optional.empty(), share(Path.of("/")));
        }
        throw new DistributionUnavailable(
                distribution, "no server found in " + base + "; run `bin/fetch-servers " + distribution.folder() + "` to download it");
    }

    /** {@code bin/fetch-servers} leaves a link to the dynamic loader in the folder. */
    private static Installation ofDebian(ServerDistribution distribution, Path base, Path server) {
        Path loader = base.resolve("loader");
        String libraries = base.resolve("usr/lib/x86_64-linux-gnu") + ":" + base.resolve("lib/x86_64-linux-gnu");
        return new Installation(
                distribution,
                0,
                base.resolve("usr"),
                server,
                List.of(loader.toString(), "--library-path", libraries),
                Optional.empty(),
                share(base));
    }

    private static Path share(Path root) {
        Path mariaDb = root.resolve("usr/share/mariadb");
        return Files.isDirectory(mariaDb) ? mariaDb : root.resolve("usr/share/mysql");
    }
}
