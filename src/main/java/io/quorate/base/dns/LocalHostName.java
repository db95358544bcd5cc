package io.quorate.base.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * This machine's host name. The JDK queries DNS for the name on every call; this class queries it once, and waits at
 * most two seconds.
 */
public final class LocalHostName {

    private static final long LOOKUP_TIMEOUT_SECONDS = 2;
    private static final Path KERNEL_HOSTNAME_FILE = Path.of("/proc/sys/kernel/hostname");

    private static final class OperatingSystemNameHolder {
        static final Optional<String> NAME = lookUp(InetAddress::getHostName, LocalHostName::readFromKernel);
    }

    private static final class CanonicalNameHolder {
        static final Optional<String> NAME =
                lookUp(InetAddress::getCanonicalHostName, LocalHostName::fromOperatingSystem);
    }

    private LocalHostName() {}

    /** The host name as the operating system reports it; empty if the name does not resolve. */
    public static Optional<String> fromOperatingSystem() {
        return OperatingSystemNameHolder.NAME;
    }

    /** The fully qualified name; the operating system's host name if DNS does not answer in time. */
    public static Optional<String> canonical() {
        return CanonicalNameHolder.NAME;
    }

    private static Optional<String> lookUp(
            Function<InetAddress, String> nameGetter, Supplier<Optional<String>> onTimeout) {
        CompletableFuture<Optional<String>> result = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        result.complete(Optional.of(nameGetter.apply(InetAddress.getLocalHost())));
                    } catch (UnknownHostException e) {
                        result.complete(Optional.empty());
                    }
                },
                "name-lookup");
        thread.setDaemon(true);
        thread.start();
        return result.orTimeout(LOOKUP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handle((lookupResult, timeout) -> Optional.ofNullable(lookupResult))
                .join()
                .orElseGet(onTimeout)
                .filter(text -> !text.isEmpty());
    }

    private static Optional<String> readFromKernel() {
        try {
            return Optional.of(Files.readString(KERNEL_HOSTNAME_FILE).strip());
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }
}
