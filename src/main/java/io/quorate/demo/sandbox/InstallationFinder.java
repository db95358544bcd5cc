package io.quorate.demo.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Makes a distribution runnable: unpacks it into the cache once, and adds missing libraries. */
final class InstallationFinder {

    private static final Pattern VERSION = Pattern.compile("Ver ([0-9]+)\\.([0-9]+)\\.([0-9]+)");

    private final SandboxFolders folders;
    private final Consumer<String> messages;

    InstallationFinder(SandboxFolders folders, Consumer<String> messages) {
        this.folders = folders;
        this.messages = messages;
    }

    /** Throws {@link DistributionUnavailable} with the reason if this machine cannot run the distribution. */
    ServerInstallation find(ServerDistribution distribution) {
        requireLinuxOnAmd64(distribution);
        Path baseFolder = folders.cache().resolve(distribution.folder());
        ServerInstallation installation;
        if (distribution.comesAsArchive()) {
            unpackOnce(distribution, baseFolder);
            installation = unpackedInstallation(distribution, baseFolder);
        } else {
            installation = FetchedServerLocator.find(distribution, baseFolder);
        }
        ServerInstallation installationWithLibraries =
                new SharedLibraries(folders.cache(), messages).addMissingLibraries(installation);
        return withVersion(installationWithLibraries);
    }

    private static void requireLinuxOnAmd64(ServerDistribution distribution) {
        String platform = System.getProperty("os.name") + " on " + System.getProperty("os.arch");
        if (!platform.equals("Linux on amd64")) {
            throw new DistributionUnavailable(
                    distribution, "its binaries are for Linux on amd64, but this machine is " + platform);
        }
    }

    private static ServerInstallation unpackedInstallation(ServerDistribution distribution, Path baseFolder) {
        Path server = baseFolder.resolve("bin").resolve(distribution.isMariaDb() ? "mariadbd" : "mysqld");
        return new ServerInstallation(
                distribution, 0, baseFolder, server, List.of(), Optional.empty(), baseFolder.resolve("share"));
    }

    private void unpackOnce(ServerDistribution distribution, Path baseFolder) {
        if (Files.exists(baseFolder)) {
            return;
        }
        Path archive = folders.archives().resolve(distribution.archive());
        if (!Files.exists(archive)) {
            throw new DistributionUnavailable(
                    distribution,
                    archive
                            + " is missing; run `mvn -DskipTests verify` to download it, or set -Dquorate.servers=DIRECTORY");
        }
        try {
            FolderLock.withLock(baseFolder, () -> {
                if (!Files.exists(baseFolder)) {
                    unpack(archive, baseFolder);
                    messages.accept("Unpacked " + distribution + " into " + baseFolder);
                }
            });
        } catch (IOException e) {
            throw new SandboxException("Cannot unpack " + archive + " into " + baseFolder + ": " + e.getMessage(), e);
        }
    }

    /** Unpacks into a sibling folder and renames it atomically, so that the final folder is never incomplete. */
    private static void unpack(Path archive, Path baseFolder) throws IOException {
        Path scratch = Files.createTempDirectory(baseFolder.getParent(), baseFolder.getFileName() + ".unpack");
        try {
            Files.move(ServerArchive.unpack(archive, scratch), baseFolder, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            FileTree.delete(scratch);
        }
    }

    private static ServerInstallation withVersion(ServerInstallation installation) {
        Shell.Result result = Shell.run(
                Duration.ofMinutes(2),
                installation.baseFolder(),
                environment(installation),
                Optional.empty(),
                concat(installation.program(), "--no-defaults", "--version"));
        Matcher matcher = VERSION.matcher(result.output());
        if (!result.isSuccess() || !matcher.find()) {
            throw new DistributionUnavailable(
                    installation.distribution(), installation.executable() + " failed to start: " + result.lastLine());
        }
        int version = 10_000 * Integer.parseInt(matcher.group(1))
                + 100 * Integer.parseInt(matcher.group(2))
                + Integer.parseInt(matcher.group(3));
        return new ServerInstallation(
                installation.distribution(),
                version,
                installation.baseFolder(),
                installation.executable(),
                installation.loader(),
                installation.libraries(),
                installation.shareFolder());
    }

    static Map<String, String> environment(ServerInstallation installation) {
        return installation
                .libraries()
                .map(folder -> Map.of("LD_LIBRARY_PATH", folder.toString()))
                .orElse(Map.of());
    }

    private static List<String> concat(List<String> program, String... arguments) {
        return Stream.concat(program.stream(), Stream.of(arguments)).toList();
    }
}
