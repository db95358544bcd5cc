package io.quorate.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The builds of Quorate that a benchmark compares in one run. */
final class Installations {

    private Installations() {}

    static Path own() {
        return Path.of(System.getProperty("quorate.home", ".")).toAbsolutePath().normalize();
    }

    /** This build, followed by those in the given folders. Runs each launcher once, so that it creates its class archive. */
    static List<Path> prepare(List<String> otherFolders) throws IOException {
        List<Path> installations = new ArrayList<>(List.of(own()));
        otherFolders.stream()
                .filter(folder -> !folder.isEmpty())
                .forEach(folder ->
                        installations.add(Path.of(folder).toAbsolutePath().normalize()));
        for (Path installation : installations) {
            Process launcher = new ProcessBuilder(
                            installation.resolve("bin/quorate").toString(), "--version")
                    .inheritIO()
                    .start();
            if (launcher.onExit().join().exitValue() != 0) {
                throw new IOException("bin/quorate --version failed in " + installation);
            }
        }
        return installations;
    }
}
