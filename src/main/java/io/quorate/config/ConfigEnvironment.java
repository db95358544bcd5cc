package io.quorate.config;

import io.quorate.base.dns.NameLookups;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The inputs of configuration loading other than the files themselves.
 *
 * @param workingDirectory the base of relative paths
 * @param systemDirectory the directory of system-wide configuration files, normally {@code /etc}
 * @param variables the process's environment variables
 * @param resolver resolves a host name
 */
public record ConfigEnvironment(
        Path workingDirectory,
        Path systemDirectory,
        Map<String, String> variables,
        Function<String, CompletableFuture<List<InetAddress>>> resolver,
        FeatureRules features) {

    private static final Path ETC = Path.of("/etc");

    public ConfigEnvironment {
        variables = Map.copyOf(variables);
    }

    /** The environment of this process. */
    public static ConfigEnvironment ofProcess(FeatureRules features) {
        return new ConfigEnvironment(
                Path.of(""), ETC, System.getenv(), host -> new NameLookups().addresses(host), features);
    }

    public ConfigEnvironment withSystemDirectory(Path directory) {
        return new ConfigEnvironment(workingDirectory, directory, variables, resolver, features);
    }

    /** Resolves a path in a configuration. A path below {@code /etc} is looked up in the system directory first. */
    Path resolve(String path) {
        Path file = workingDirectory.resolve(path);
        if (!file.startsWith(ETC)) {
            return file;
        }
        Path inSystemDirectory = systemDirectory.resolve(ETC.relativize(file));
        return Files.exists(inSystemDirectory) ? inSystemDirectory : file;
    }

    /** Omits the environment variables, which may hold secrets. */
    @Override
    public String toString() {
        return "ConfigEnvironment[" + workingDirectory + ", " + systemDirectory + "]";
    }
}
