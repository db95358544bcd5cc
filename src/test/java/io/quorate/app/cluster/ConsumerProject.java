package io.quorate.app.cluster;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Driver;
import java.util.List;
import java.util.stream.Stream;

/**
 * A separate Maven project that depends on the JDBC driver, and through it on the client library. It builds offline, in
 * its own local repository.
 */
final class ConsumerProject {

    private final Path folder;

    ConsumerProject(Path folder) throws IOException {
        this.folder = folder;
        Commands.run("cp", "-r", "src/test/resources/packaging/consumer/.", folder.toString());
        Path localRepository = Path.of(
                System.getProperty("quorate.mavenRepository", System.getProperty("user.home") + "/.m2/repository"));
        Path settings = Files.writeString(folder.resolve("settings.xml"), """
                <settings><mirrors>
                  <mirror><id>downloaded</id><mirrorOf>*,!quorate</mirrorOf><url>%s</url></mirror>
                </mirrors></settings>
                """.formatted(localRepository.toUri()));
        Commands.run(
                "env",
                "-u",
                "MAVEN_ARGS",
                "MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                "mvn",
                "--batch-mode",
                "--quiet",
                "--lax-checksums",
                "--file",
                folder + "/pom.xml",
                "--settings",
                settings.toString(),
                "--global-settings",
                settings.toString(),
                "-Dmaven.repo.local=" + folder.resolve("repository"),
                "-Dquorate.repository=" + Distribution.clientRepository().toUri(),
                "-Dquorate.version=" + Distribution.VERSION,
                Distribution.mavenPlugin("maven-compiler-plugin") + ":compile",
                Distribution.mavenPlugin("maven-dependency-plugin") + ":copy-dependencies",
                "-Dmdep.stripVersion");
    }

    List<String> dependencies() throws IOException {
        try (Stream<Path> jars = Files.list(folder.resolve("target/dependency"))) {
            return jars.map(jar -> jar.getFileName().toString()).toList();
        }
    }

    Process startTagger(String nodeUrls, String serverKey) throws IOException {
        return new ProcessBuilder(javaCommand("", "example.Tagger", nodeUrls, serverKey))
                .redirectErrorStream(true)
                .start();
    }

    /** The port of the server that the URL leads to. The class path has no other vendor's driver than the given one. */
    String primaryPort(Class<? extends Driver> vendorDriver, String url) throws URISyntaxException {
        Path jar = Path.of(
                vendorDriver.getProtectionDomain().getCodeSource().getLocation().toURI());
        return Commands.run(javaCommand(":" + jar, "example.PrimaryPort", url)).strip();
    }

    private String[] javaCommand(String classPathSuffix, String... arguments) {
        return Stream.concat(
                        Stream.of(
                                System.getProperty("java.home") + "/bin/java",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                folder + "/target/classes:" + folder + "/target/dependency/*" + classPathSuffix),
                        Stream.of(arguments))
                .toArray(String[]::new);
    }
}
