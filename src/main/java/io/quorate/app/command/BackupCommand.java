package io.quorate.app.command;

import io.quorate.service.backup.Backup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code quorate backup}: saves the state of a running node to a file. The backup is written to a temporary file, which
 * is renamed only when it is complete, verified and synced to disk.
 */
@Command(name = "backup", mixinStandardHelpOptions = true, description = "Saves the state of a running node to a file.")
public final class BackupCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Mixin
    private NodeClient node = new NodeClient();

    @Parameters(paramLabel = "FILE", description = "The file to write.")
    private Path file = Path.of("");

    @Option(names = "--overwrite", description = "Replaces the file if it exists.")
    private boolean overwriteExisting;

    @Option(
            names = "--stale",
            description = "Saves the node's local state, even if there is no leader; recent changes may be missing.")
    private boolean allowStale;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || (Files.exists(file) && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))) {
            throw new IOException(file + " is not a regular file; name the file to write");
        }
        if (Files.exists(file) && !overwriteExisting) {
            throw new IOException(file + " exists; choose another name or add --overwrite");
        }
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new IOException("cannot write " + file + ": " + directory + " is not a writable directory");
        }
        Path tempFile = Files.createTempFile(directory, ".quorate-backup-", ".part");
        try {
            node.download("/backup?stale=" + allowStale, tempFile);
            try (InputStream in = Files.newInputStream(tempFile)) {
                Backup.verify(in);
            } catch (Backup.UnreadableException e) {
                throw new IOException(
                        node.baseUrl() + " sent an incomplete or corrupt backup, so " + file
                                + " was not written; check the node's log and try again",
                        e);
            }
            sync(tempFile);
            Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE);
            sync(directory);
        } finally {
            Files.deleteIfExists(tempFile);
        }
        spec.commandLine().getOut().println("Saved " + file + " (" + Files.size(file) + " bytes)");
        return 0;
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
