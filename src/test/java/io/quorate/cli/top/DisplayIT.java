package io.quorate.cli.top;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DisplayIT {

    @Test
    void aResizeDuringDrawingLeavesTheScreenIntact(@TempDir Path folder) throws IOException {
        try (TmuxConsole console = new TmuxConsole(DisplayIT.class.getName(), folder)) {
            console.awaitScreen("done");
            console.awaitScreen("\\Aheader\n(done\n){20}\n+footer\n\\z");
        }
    }

    /** Draws without a pause while the signals of a resize arrive, and then shows "done" until a key is pressed. */
    public static void main(String[] args) throws IOException {
        System.setOut(new PrintStream(System.out) {
            /* A slow terminal, so that a signal arrives in the middle of a frame. */
            @Override
            public void write(byte[] bytes) throws IOException {
                super.write(bytes);
                LockSupport.parkNanos(50_000);
            }
        });
        try (Display display = new Display()) {
            Process signals = new ProcessBuilder(
                            "sh", "-c", "for i in $(seq 20); do kill -WINCH $PPID; sleep 0.05; done")
                    .start();
            for (int frame = 0; display.pollKey().isEmpty(); frame++) {
                String line = signals.isAlive() ? String.valueOf(frame % 10).repeat(100) : "done";
                var _ = display.wasResized();
                display.draw(
                        new Frame(List.of("header"), Collections.nCopies(20, line), 0, Optional.empty(), "footer"));
            }
        }
    }
}
