package io.quorate.app.cluster;

import io.quorate.app.warmup.WarmUpSchedule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs test nodes from the built jar with a CDS archive, as {@code bin/quorate} does. This halves the CPU time of a
 * start, and the tests start hundreds of nodes. If the jar is missing or older than the classes (in an IDE, for
 * example), nodes use the tests' class path.
 */
public final class NodeClassPath {

    private static final Path TARGET = Path.of("target").toAbsolutePath();
    private static final Path JAR = TARGET.resolve("quorate.jar");
    private static final String MAIN_CLASS = "io.quorate.app.Main";
    private static final List<String> OPTIONS = isJarUpToDate() ? cdsOptions() : List.of("-cp", testClassPath());

    private NodeClassPath() {}

    /** JVM options for running {@code io.quorate.app.Main}. Valid only for the JDK that runs the tests. */
    public static List<String> options() {
        return Stream.concat(Stream.of("-D" + WarmUpSchedule.ENABLED_PROPERTY + "=false"), OPTIONS.stream())
                .toList();
    }

    /** Uses absolute paths, because each node has its own working directory. */
    private static String testClassPath() {
        return String.join(
                ":",
                Stream.of(System.getProperty("java.class.path").split(":"))
                        .map(entry -> Path.of(entry).toAbsolutePath().toString())
                        .toList());
    }

    private static boolean isJarUpToDate() {
        try (Stream<Path> classes = Files.walk(TARGET.resolve("classes"))) {
            long jarModifiedAt = Files.getLastModifiedTime(JAR).toMillis();
            return classes.filter(Files::isRegularFile)
                    .allMatch(file -> file.toFile().lastModified() <= jarModifiedAt);
        } catch (IOException jarMissing) {
            return false;
        }
    }

    private static List<String> cdsOptions() {
        String classPath = JAR + ":" + TARGET.resolve("lib") + "/*";
        Path archive = TARGET.resolve("test-nodes-" + Runtime.version().feature() + ".jsa");
        // Parallel test JVMs share the archive.
        try (FileChannel lockChannel = FileChannel.open(
                        TARGET.resolve("test-nodes.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock fileLock = lockChannel.lock()) {
            if (fileLock.isValid()
                    && archive.toFile().lastModified() < JAR.toFile().lastModified()) {
                createCdsArchive(classPath, archive);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the CDS archive " + archive + ": " + e.getMessage(), e);
        }
        return List.of(
                "-XX:SharedArchiveFile=" + archive,
                "-Xshare:auto",
                "-Xlog:cds=off",
                "-Xlog:cds+dynamic=off",
                "-cp",
                classPath + ":" + TARGET.resolve("quorate-demo.jar"));
    }

    private static void createCdsArchive(String classPath, Path archive) throws IOException {
        Path temporaryFile = archive.resolveSibling(archive.getFileName() + ".new");
        try {
            int status = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:+UseSerialGC",
                            "-XX:TieredStopAtLevel=1",
                            "-Xlog:cds=off",
                            "-Xlog:cds+dynamic=off",
                            "-XX:ArchiveClassesAtExit=" + temporaryFile,
                            "-cp",
                            classPath,
                            MAIN_CLASS,
                            "warm-up")
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.INHERIT)
                    .start()
                    .waitFor();
            if (status != 0) {
                throw new IOException("quorate warm-up exited with status " + status);
            }
            Files.move(temporaryFile, archive, StandardCopyOption.REPLACE_EXISTING);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
