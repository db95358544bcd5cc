package io.quorate.consensus.log;

import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry.IsolationFence;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fences that this node has begun or applied, but could not yet commit to the Raft log, kept in a properties file. If the
 * file is lost, the only effect is that a fenced primary is not made writable again automatically.
 */
public final class UncommittedFences<T> {
    private static final Logger LOG = LoggerFactory.getLogger(UncommittedFences.class);

    private final Path file;
    private final Properties fences = new Properties();
    private final Function<String, Optional<T>> parser;
    private final Function<T, String> formatter;

    /** The file holds each fence in the form of its tag. */
    public static UncommittedFences<IsolationFence> applied(Path file) {
        return new UncommittedFences<>(
                file, text -> TagText.parse(IsolationFence.TAG, text).map(IsolationFence.class::cast), TagText::format);
    }

    /** @param file the file of the {@link #applied} fences, beside which these are kept */
    public static UncommittedFences<BegunFence> begun(Path file) {
        return new UncommittedFences<>(
                file.resolveSibling(file.getFileName() + ".begun"), BegunFence::parse, BegunFence::text);
    }

    private UncommittedFences(Path file, Function<String, Optional<T>> parser, Function<T, String> formatter) {
        this.file = file;
        this.parser = parser;
        this.formatter = formatter;
        if (Files.exists(file)) {
            try (InputStream in = Files.newInputStream(file)) {
                fences.load(in);
            } catch (IOException | IllegalArgumentException e) {
                LOG.warn(
                        "Failed to read {}; use set-writeable on any primary that was fenced before the restart: {}",
                        file,
                        e.toString());
            }
        }
    }

    /** The uncommitted fences. Does not block. */
    public Map<InstanceKey, T> all() {
        Map<InstanceKey, T> fencesByServer = new TreeMap<>();
        fences.entrySet()
                .forEach(entry -> InstanceKey.parse(entry.getKey().toString())
                        .ifPresent(key -> parser.apply(entry.getValue().toString())
                                .ifPresent(fence -> fencesByServer.put(key, fence))));
        return fencesByServer;
    }

    public synchronized void put(InstanceKey server, T fence) {
        fences.setProperty(server.toString(), formatter.apply(fence));
        save();
    }

    public synchronized void remove(InstanceKey server, T fence) {
        fences.remove(server.toString(), formatter.apply(fence));
        save();
    }

    private void save() {
        Path temporaryFile = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            try (OutputStream out = Files.newOutputStream(temporaryFile)) {
                fences.store(out, null);
            }
            Files.move(temporaryFile, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.warn(
                    "Failed to write {}; if this node restarts, use set-writeable on any primary that it fenced: {}",
                    file,
                    e.toString());
        }
    }
}
