package io.quorate.demo.sandbox;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An unpacked server that is ready to run.
 *
 * @param version as in MySQL's version comments: 80031 for 8.0.31, 101119 for 10.11.19
 * @param baseFolder the value of {@code --basedir}
 * @param executable the server's executable
 * @param loader arguments to put before the executable, such as its own dynamic loader; often empty
 * @param libraries folder for {@code LD_LIBRARY_PATH}, if the system lacks some libraries
 * @param shareFolder folder with the error messages and, for MariaDB, the scripts of the system tables
 */
record ServerInstallation(
        ServerDistribution distribution,
        int version,
        Path baseFolder,
        Path executable,
        List<String> loader,
        Optional<Path> libraries,
        Path shareFolder) {

    ServerInstallation {
        loader = List.copyOf(loader);
    }

    boolean isMariaDb() {
        return distribution.isMariaDb();
    }

    boolean isOracleMySql() {
        return !distribution.isMariaDb();
    }

    /** The start of the command line: the loader, if any, and the executable. */
    List<String> program() {
        List<String> program = new ArrayList<>(loader);
        program.add(executable.toString());
        return program;
    }

    ServerInstallation withLibraries(Path folder) {
        return new ServerInstallation(
                distribution, version, baseFolder, executable, loader, Optional.of(folder), shareFolder);
    }
}
