package io.quorate.app.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.SystemdServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Installs a server on a {@link SystemdHost} with Debian's unchanged option files and unit: it listens on 127.0.0.1, and root
 * logs in only through its socket.
 *
 * @param hostOptions mount what the script needs
 */
record ServerPackages(List<String> hostOptions, String installScript) {

    /** @param folder receives downloads */
    static ServerPackages of(ServerDistribution distribution, Path folder) throws IOException {
        if (distribution.isMariaDb()) {
            // The machine's own release, so that the server matches its libraries and its mariadb-backup.
            Path packages = Files.createDirectories(folder.resolve("packages"));
            Commands.run(
                    "bash",
                    "-ec",
                    "cd \"$0\"; apt-get -qq download mariadb-server"
                            + " $(apt-get --simulate --no-install-recommends install mariadb-server | awk '/^Inst/ {print $2}')",
                    packages.toString());
            // All dependencies are among the packages, but dpkg does not order them as apt would.
            return new ServerPackages(
                    List.of("--bind-ro=" + packages + ":/opt/packages"),
                    "export DEBIAN_FRONTEND=noninteractive; dpkg --no-triggers --force-depends --unpack /opt/packages/*.deb;"
                            + " dpkg --no-triggers --configure --pending; systemctl start mariadb");
        }
        Path build = SystemdServer.baseFolderOf(distribution);
        Path debian = build.resolveSibling("mysql-9-server");
        assumeTrue(Files.isDirectory(debian), debian + " is missing; run bin/fetch-servers");
        return new ServerPackages(
                List.of("--bind-ro=" + build + ":/opt/mysql", "--bind-ro=" + debian + ":/opt/mysql-package"),
                Files.readString(Path.of("src/test/resources/packaging/install-mysql.sh")));
    }
}
