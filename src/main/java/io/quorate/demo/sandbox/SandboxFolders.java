package io.quorate.demo.sandbox;

import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.CodeSource;
import org.jspecify.annotations.Nullable;

/**
 * The sandbox's directories.
 *
 * @param archives the server archives that the build copied
 * @param cache unpacked servers, data directory templates and libraries; shared by all processes of this user
 * @param work parent of the folders of running servers; must be short, as socket paths are limited to 107 bytes
 */
public record SandboxFolders(Path archives, Path cache, Path work) {

    /**
     * The standard folders. The system property {@code quorate.servers} names the archive folder, by default
     * {@code servers} next to the program. The property {@code quorate.cache} or the environment variable
     * {@code QUORATE_CACHE} names the cache, by default {@code ~/.cache/quorate}.
     */
    public static SandboxFolders standard() {
        String servers = System.getProperty("quorate.servers");
        return new SandboxFolders(
                servers == null
                        ? programDirectory().resolve("servers")
                        : Path.of(servers).toAbsolutePath(),
                cacheFolder().resolve("servers"),
                Path.of(System.getProperty("java.io.tmpdir", "/tmp")));
    }

    private static Path cacheFolder() {
        String property = System.getProperty("quorate.cache");
        String variable = System.getenv("QUORATE_CACHE");
        if (isSet(property) || isSet(variable)) {
            return Path.of(isSet(property) ? property : variable).toAbsolutePath();
        }
        String xdg = System.getenv("XDG_CACHE_HOME");
        Path base = isSet(xdg) ? Path.of(xdg) : Path.of(System.getProperty("user.home"), ".cache");
        return base.resolve("quorate").toAbsolutePath();
    }

    private static boolean isSet(@Nullable String value) {
        return value != null && !value.isEmpty();
    }

    /** The parent of the program's jar file or class folder; {@code target} in a Maven build. */
    private static Path programDirectory() {
        CodeSource source = SandboxFolders.class.getProtectionDomain().getCodeSource();
        try {
            Path program = Path.of(source.getLocation().toURI()).toAbsolutePath();
            Path parent = program.getParent();
            return parent == null ? program : parent;
        } catch (URISyntaxException e) {
            throw new SandboxException("Cannot locate the installation directory: " + e.getMessage(), e);
        }
    }
}
