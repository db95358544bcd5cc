package io.quorate.bench;

import io.quorate.demo.sandbox.SandboxServer;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Drops the loopback packets of a sandbox server with nftables. Each entry expires, even if this process is killed. */
final class PacketFilter implements AutoCloseable {

    /** Longer than a failover of an asynchronous cluster. */
    private static final int DROP_SECONDS = 12;

    private final String table = "inet quorate_bench_" + ProcessHandle.current().pid();

    PacketFilter() {
        nft("""
                table %s {
                  set ports { type inet_service; flags timeout; }
                  chain input {
                    type filter hook input priority 0;
                    iif lo tcp dport @ports drop
                    iif lo tcp sport @ports drop
                  }
                }""".formatted(table));
    }

    void dropBriefly(SandboxServer server) {
        nft("add element %s ports { %d timeout %ds }".formatted(table, server.port(), DROP_SECONDS));
    }

    @Override
    public void close() {
        nft("delete table " + table);
    }

    private static void nft(String command) {
        try {
            if (new ProcessBuilder("nft", command)
                            .inheritIO()
                            .start()
                            .onExit()
                            .join()
                            .exitValue()
                    != 0) {
                throw new IOException("nft failed; run the benchmark as root");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
