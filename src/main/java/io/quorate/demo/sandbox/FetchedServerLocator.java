package io.quorate.demo.sandbox;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Locates a server that {@code bin/fetch-servers} unpacked with its libraries, or that is installed on the system. A
 * server from a Debian package needs its own dynamic loader; a server from conda-forge finds its libraries itself.
 */
final class FetchedServerLocator {

    private static final Path SYSTEM_MARIADB = Path.of("/usr/sbin/mariadbd");

    private FetchedServerLocator() {}

    static ServerInstallation find(ServerDistribution distribution, Path baseFolder) {
        Path server = baseFolder.resolve(distribution.isMariaDb() ? "usr/sbin/mariadbd" : "usr/sbin/mysqld");
        if (Files.isExecutable(server)) {
            return debianInstallation(distribution, baseFolder, server);
        }
        Path condaForgeServer = baseFolder.resolve("bin/mysqld");
        if (Files.isExecutable(condaForgeServer)) {
            return new ServerInstallation(
                    distribution,
                    0,
                    baseFolder,
                    condaForgeServer,
                    List.of(),
                    Optional.empty(),
                    baseFolder.resolve("share/mysql"));
        }
        if (distribution == ServerDistribution.MARIADB_10_11 && Files.isExecutable(SYSTEM_MARIADB)) {
            return new ServerInstallation(
                    distribution,
                    0,
                    Path.of("/usr"),
                    SYSTEM_MARIADB,
                    List.of(),
                    Optional.empty(),
                    shareFolder(Path.of("/")));
        }
        throw new DistributionUnavailable(
                distribution,
                "no server found in " + baseFolder + "; run `bin/fetch-servers " + distribution.folder()
                        + "` to download it");
    }

    /** {@code bin/fetch-servers} leaves a link to the dynamic loader in the folder. */
    private static ServerInstallation debianInstallation(
            ServerDistribution distribution, Path baseFolder, Path server) {
        Path loader = baseFolder.resolve("loader");
        String libraries =
                baseFolder.resolve("usr/lib/x86_64-linux-gnu") + ":" + baseFolder.resolve("lib/x86_64-linux-gnu");
        return new ServerInstallation(
                distribution,
                0,
                baseFolder.resolve("usr"),
                server,
                List.of(loader.toString(), "--library-path", libraries),
                Optional.empty(),
                shareFolder(baseFolder));
    }

    private static Path shareFolder(Path root) {
        Path mariaDbFolder = root.resolve("usr/share/mariadb");
        return Files.isDirectory(mariaDbFolder) ? mariaDbFolder : root.resolve("usr/share/mysql");
    }
}
