package io.quorate.base.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that is loaded from certificate files, and loaded again when one of them changes. If the new files are
 * unusable, the previous value stays: a renewal replaces the files one at a time, so they may not match for a moment.
 */
public final class Reloading<T> implements Supplier<T> {

    private static final Logger LOG = LoggerFactory.getLogger(Reloading.class);

    private final List<Path> files;
    private final Supplier<T> loader;
    private T value;
    private List<String> loadedVersions;
    private List<String> reportedVersions;

    /**
     * @param loader throws {@link IllegalArgumentException} if the files are unusable
     * @throws IllegalArgumentException if the first load fails
     */
    public Reloading(List<Path> files, Supplier<T> loader) {
        this.files = List.copyOf(files);
        this.loader = loader;
        this.loadedVersions = versions(files);
        this.reportedVersions = loadedVersions;
        this.value = loader.get();
    }

    @Override
    public synchronized T get() {
        List<String> versions = versions(files);
        if (!versions.equals(loadedVersions)) {
            try {
                value = loader.get();
                loadedVersions = versions;
                LOG.info("Reloaded the certificates {}", files);
            } catch (IllegalArgumentException e) {
                if (!versions.equals(reportedVersions)) {
                    LOG.warn("Certificate reload failed; the previous certificates stay in use: {}", e.getMessage());
                }
                reportedVersions = versions;
            }
        }
        return value;
    }

    private static List<String> versions(List<Path> files) {
        return files.stream().map(Reloading::version).toList();
    }

    private static String version(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.lastModifiedTime() + " " + attributes.size() + " " + attributes.fileKey();
        } catch (IOException reportedByTheLoader) {
            return "";
        }
    }
}
