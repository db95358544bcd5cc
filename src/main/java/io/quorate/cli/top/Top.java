package io.quorate.cli.top;

import com.googlecode.lanterna.input.KeyStroke;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.TerminalText;
import io.quorate.client.ClientSettings;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The {@code top} command. It either prints one plain frame, or runs the interactive full-screen display. */
public final class Top {

    static final String NO_CLUSTERS = "No clusters yet. Add one with: quorate-client discover HOST[:PORT]";

    private static final int PLAIN_WIDTH = 100;
    private static final Duration KEY_POLL_INTERVAL = Duration.ofMillis(20);

    private final InstantSource clock = InstantSource.system();
    private final Navigation navigation = new Navigation();
    private final SnapshotSource source;
    private final Snapshot firstSnapshot;
    private final boolean isUnicode;

    /**
     * Reads the first snapshot at once, so that a wrong address or password is reported like the error of any other
     * command, before the full-screen display opens.
     */
    public Top(ClientSettings settings, boolean isUnicode) {
        this.source = new SnapshotSource(settings, clock);
        this.firstSnapshot = source.read();
        this.isUnicode = isUnicode;
    }

    /** Opens the view of the cluster with this alias, ID or member. Returns false if there is no such cluster. */
    public boolean open(String name) {
        Optional<ClusterRow> matchingCluster = firstSnapshot.clusters().stream()
                .filter(row -> row.hasAliasIdOrMember(TerminalText.escapeSingleLine(name)))
                .findFirst();
        matchingCluster.ifPresent(navigation::open);
        return matchingCluster.isPresent();
    }

    /**
     * Renders the cluster selected with {@link #open}, or all clusters and nodes if none is selected. The lines have no
     * escape sequences and are not cut to the terminal's width.
     */
    public List<String> plainFrame() {
        Style plainStyle = new Style(false);
        FleetText fleet = new FleetText(plainStyle);
        List<String> lines = new ArrayList<>(fleet.header(firstSnapshot));
        lines.add("");
        Optional<ClusterRow> selectedCluster = navigation.findSelected(firstSnapshot.clusters());
        if (selectedCluster.isPresent()) {
            lines.addAll(new ClusterText(plainStyle, isUnicode)
                    .lines(selectedCluster.get(), firstSnapshot.receivedAt(), PLAIN_WIDTH));
        } else {
            lines.addAll(
                    firstSnapshot.clusters().isEmpty()
                            ? List.of(NO_CLUSTERS)
                            : fleet.clusterTable(firstSnapshot.clusters()));
            lines.add("");
            lines.addAll(fleet.nodeTable(firstSnapshot));
        }
        return lines;
    }

    /** Returns when the operator quits. */
    public void run(Style style, Duration interval) throws IOException {
        Poller poller = new Poller(firstSnapshot, source::read, interval);
        ScheduledExecutorService pollExecutor = Executors.newSingleThreadScheduledExecutor();
        var _ = pollExecutor.scheduleWithFixedDelay(
                poller::poll, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
        try (Display display = new Display()) {
            runEventLoop(display, new FrameLayout(style, isUnicode, navigation), poller);
        } finally {
            pollExecutor.shutdownNow();
        }
    }

    private void runEventLoop(Display display, FrameLayout layout, Poller poller) throws IOException {
        Instant drawnSnapshotTime = Instant.MIN;
        Optional<String> drawnStaleness = Optional.empty();
        Optional<KeyStroke> key = Optional.empty();
        while (!navigation.hasQuit()) {
            Optional<String> staleness = poller.stalenessWarning(clock.instant());
            Snapshot snapshot = poller.latestSnapshot();
            if (display.wasResized()
                    || key.isPresent()
                    || !snapshot.receivedAt().equals(drawnSnapshotTime)
                    || !staleness.equals(drawnStaleness)) {
                display.draw(layout.frame(
                        snapshot,
                        staleness,
                        display.size().getColumns(),
                        display.size().getRows()));
                drawnSnapshotTime = snapshot.receivedAt();
                drawnStaleness = staleness;
            } else {
                LockSupport.parkNanos(KEY_POLL_INTERVAL.toNanos());
            }
            key = display.pollKey();
            key.ifPresent(navigation::handleKey);
        }
    }
}
