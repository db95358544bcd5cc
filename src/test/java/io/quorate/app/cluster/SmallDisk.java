package io.quorate.app.cluster;

import io.quorate.demo.sandbox.SandboxServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A separate file system that can be filled and, if it is on a loop device, frozen. */
public final class SmallDisk implements AutoCloseable {

    private static final Path THROTTLE = Path.of("/sys/fs/cgroup/blkio/blkio.throttle.write_bps_device");

    private final Path folder;
    private final Path fillerFile;
    private final Thread shutdownHook = new Thread(this::unmount, "unmount");
    private @Nullable Process freezeProcess;

    private SmallDisk(Path folder) {
        this.folder = folder;
        this.fillerFile = folder.resolve("filler");
    }

    /** Why {@link #mount} cannot be used on this machine; empty if it can. */
    static Optional<String> unavailabilityReason() {
        try {
            mount(8).close();
            return Optional.empty();
        } catch (IllegalStateException | UncheckedIOException e) {
            return Optional.of("mounting file systems is not allowed here (root is needed): " + e.getMessage());
        }
    }

    static SmallDisk mount(int megabytes) {
        try {
            Path folder = Files.createTempDirectory("quorate-disk");
            Commands.run("mount", "-t", "tmpfs", "-o", "size=" + megabytes + "m", "quorate", folder.toString());
            SmallDisk disk = new SmallDisk(folder);
            Runtime.getRuntime().addShutdownHook(disk.shutdownHook);
            return disk;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the mount point: " + e.getMessage(), e);
        }
    }

    /** Why {@link #mountFreezable} or {@link #freeze} cannot be used on this machine; empty if they can. */
    public static Optional<String> freezingUnavailabilityReason() {
        if (!Commands.succeeds("mkfs.ext4", "-V")) {
            return Optional.of("e2fsprogs is not installed");
        }
        try (SmallDisk disk = mountFreezable(8)) {
            disk.freeze();
            return Optional.empty();
        } catch (IllegalStateException | UncheckedIOException e) {
            return Optional.of("freezing a loop file system is not allowed here: " + e.getMessage());
        }
    }

    /** An ext4 file system on a loop device. Its syncs do not reach the machine's disk. */
    public static SmallDisk mountFreezable(int megabytes) {
        try {
            Path image = Files.createTempFile("quorate-disk", ".img");
            SmallDisk disk = new SmallDisk(Files.createTempDirectory("quorate-disk"));
            Runtime.getRuntime().addShutdownHook(disk.shutdownHook);
            try {
                Commands.run("mkfs.ext4", "-qF", "-b4096", "-m0", "-O^has_journal", image.toString(), megabytes + "m");
                Commands.run("mount", "-o", "loop,noatime,nobarrier", image.toString(), disk.folder.toString());
                return disk;
            } catch (IllegalStateException | UncheckedIOException e) {
                disk.close();
                throw e;
            } finally {
                // The image can be deleted now, because the loop device keeps it open until the unmount.
                Files.delete(image);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the disk image: " + e.getMessage(), e);
        }
    }

    /**
     * Blocks every write until {@link #thaw}. Even SIGKILL cannot end a process that is blocked in such a write. The
     * shell that freezes the disk also thaws it when its input ends, so a killed test leaves nothing frozen.
     */
    public synchronized void freeze() {
        if (freezeProcess != null) {
            throw new IllegalStateException(folder + " is already frozen");
        }
        // fsfreeze on a plain folder would freeze the file system that contains it.
        String script = "trap '' HUP INT TERM PIPE; mountpoint -q \"$0\" && fsfreeze -f \"$0\" || exit 1;"
                + " echo; read -r line; fsfreeze -u \"$0\"";
        try {
            Process shell = new ProcessBuilder("sh", "-c", script, folder.toString())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            if (shell.getInputStream().read() < 0) {
                throw new IllegalStateException("fsfreeze failed on " + folder);
            }
            freezeProcess = shell;
        } catch (IOException e) {
            throw new UncheckedIOException(folder + " cannot be frozen: " + e.getMessage(), e);
        }
    }

    /** Does nothing if the disk is not frozen. */
    public synchronized void thaw() {
        Process shell = freezeProcess;
        if (shell == null) {
            return;
        }
        freezeProcess = null;
        try {
            shell.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(folder + " cannot be thawed: " + e.getMessage(), e);
        }
        if (shell.onExit().join().exitValue() != 0) {
            throw new IllegalStateException("fsfreeze -u failed on " + folder);
        }
    }

    /** Makes every write fail, as the kernel does after an I/O error. Only for a disk from {@link #mountFreezable}. */
    public void failWrites() {
        Commands.run("mount", "-o", "remount,abort", folder.toString());
    }

    /** Whether {@link #throttle} works on this machine. */
    public static boolean canThrottle() {
        return Files.isWritable(THROTTLE);
    }

    /** Limits the writes to this disk's loop device; 0 ends the limit. Only for a disk from {@link #mountFreezable}. */
    public void throttle(int bytesPerSecond) throws IOException {
        Files.writeString(
                THROTTLE, Commands.run("mountpoint", "-d", folder.toString()).strip() + " " + bytesPerSecond);
    }

    /** Restarts the server with its data directory on this disk. */
    public void moveDataOf(SandboxServer server) {
        server.stop();
        // A move would turn InnoDB's preallocated space into holes, and InnoDB exits if it cannot write into them.
        Commands.run("cp", "-a", "--sparse=never", server.dataFolder().toString(), folder.toString());
        Folders.delete(server.dataFolder());
        Commands.run(
                "ln",
                "-s",
                folder.resolve("data").toString(),
                server.dataFolder().toString());
        server.start();
    }

    public Path folder() {
        return folder;
    }

    /** Writes until no space is left. */
    public void fill() {
        byte[] page = new byte[4096];
        try (OutputStream out = Files.newOutputStream(fillerFile)) {
            while (true) {
                out.write(page);
            }
        } catch (IOException diskFull) {
            // Expected: the disk is now full.
        }
    }

    public void deleteFillerFile() {
        try {
            Files.deleteIfExists(fillerFile);
        } catch (IOException e) {
            throw new UncheckedIOException(fillerFile + " cannot be deleted: " + e.getMessage(), e);
        }
    }

    private void unmount() {
        thaw();
        Commands.succeeds("umount", "-l", folder.toString());
        Folders.delete(folder);
    }

    @Override
    public void close() {
        unmount();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException shuttingDown) {
            // The shutdown hook runs anyway.
        }
    }
}
