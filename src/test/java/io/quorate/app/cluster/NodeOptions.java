package io.quorate.app.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The options that all nodes of a cluster share.
 *
 * @param launchCommand the command line before {@code server}
 * @param settings additional configuration keys, with JSON values
 */
public record NodeOptions(List<String> launchCommand, Map<String, String> settings) {

    public NodeOptions {
        launchCommand = List.copyOf(launchCommand);
        settings = Map.copyOf(settings);
    }

    /** Runs the classes under test on the tests' JDK, with a small heap and options for a fast start. */
    public static NodeOptions fromClasspath() {
        List<String> program = new ArrayList<>(javaCommand());
        program.add("io.quorate.app.Main");
        return new NodeOptions(program, Map.of());
    }

    /** The {@code java} command with its options and class path, without a main class. */
    public static List<String> javaCommand() {
        List<String> java = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms32m",
                "-Xmx160m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                // As in bin/quorate. The JVM would otherwise print warnings, and wait if standard error is blocked.
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dlogback.configurationFile="
                        + Path.of("src/main/resources/logback.xml").toAbsolutePath()));
        java.addAll(NodeClassPath.options());
        return java;
    }

    /** Runs {@code bin/quorate} of the given installation. */
    public static NodeOptions fromInstallation(Path home) {
        return new NodeOptions(List.of(home.resolve("bin/quorate").toString()), Map.of());
    }

    /** Adds a JVM option. Works only with {@link #fromClasspath()}. */
    NodeOptions withJvmOption(String option) {
        List<String> newProgram = new ArrayList<>(launchCommand);
        newProgram.add(1, option);
        return new NodeOptions(newProgram, settings);
    }

    public NodeOptions with(String setting, String json) {
        Map<String, String> newSettings = new LinkedHashMap<>(settings);
        newSettings.put(setting, json);
        return new NodeOptions(launchCommand, newSettings);
    }
}
