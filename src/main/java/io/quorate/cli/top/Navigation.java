package io.quorate.cli.top;

import com.googlecode.lanterna.input.KeyStroke;
import java.util.List;
import java.util.Optional;

/** The current view, the search text, the selection and the scroll position, and how keys change them. */
final class Navigation {

    enum View {
        CLUSTERS,
        CLUSTER,
        NODES,
        HELP
    }

    private static final int HORIZONTAL_STEP = 20;
    private static final int SCROLL_TO_END_LINES = 1_000_000;

    private View view = View.CLUSTERS;
    private View viewBeforeHelp = View.CLUSTERS;

    /**
     * The selected cluster. Empty until the operator moves the cursor or opens a cluster. While it is empty, the
     * cursor stays on the first row, which is always the cluster in the worst state.
     */
    private Optional<ClusterRow> selectedCluster = Optional.empty();

    private List<ClusterRow> listedClusters = List.of();
    private String search = "";
    private boolean isTyping;
    private boolean hasQuit;
    private int verticalOffset;
    private int horizontalOffset;
    private int pageHeight = 1;

    View view() {
        return view;
    }

    String search() {
        return search;
    }

    boolean isTyping() {
        return isTyping;
    }

    boolean hasQuit() {
        return hasQuit;
    }

    int horizontalOffset() {
        return horizontalOffset;
    }

    void open(ClusterRow cluster) {
        selectedCluster = Optional.of(cluster);
        show(View.CLUSTER);
    }

    /** The current state of the selected cluster. */
    Optional<ClusterRow> findSelected(List<ClusterRow> clusters) {
        return selectedCluster.flatMap(
                row -> clusters.stream().filter(row::isSameCluster).findFirst());
    }

    /**
     * Returns the clusters that match the search, and remembers them, so that later key presses act on the rows that
     * the operator sees.
     */
    List<ClusterRow> listMatching(List<ClusterRow> clusters) {
        listedClusters = clusters.stream().filter(row -> row.matches(search)).toList();
        return listedClusters;
    }

    int cursor() {
        return findSelected(listedClusters).map(listedClusters::indexOf).orElse(0);
    }

    /** Fits the scroll position to the content, and returns the first visible line. */
    int adjustScroll(int lineCount, int height) {
        pageHeight = height;
        if (view == View.CLUSTERS) {
            verticalOffset = clamp(verticalOffset, cursor() - height + 1, cursor());
        }
        verticalOffset = clamp(verticalOffset, 0, lineCount - height);
        return verticalOffset;
    }

    void handleKey(KeyStroke key) {
        switch (key.getKeyType()) {
            case Character -> handleCharacter(key);
            case EOF -> hasQuit = true;
            case Enter -> handleEnter();
            case Escape -> goBack();
            case Backspace -> search = isTyping ? search.replaceFirst("(?s).$", "") : search;
            case ArrowUp -> move(-1);
            case ArrowDown -> move(1);
            case PageUp -> move(-pageHeight);
            case PageDown -> move(pageHeight);
            case Home -> move(-SCROLL_TO_END_LINES);
            case End -> move(SCROLL_TO_END_LINES);
            case ArrowLeft -> horizontalOffset = Math.max(0, horizontalOffset - HORIZONTAL_STEP);
            case ArrowRight -> horizontalOffset += HORIZONTAL_STEP;
            default -> {}
        }
    }

    private void handleCharacter(KeyStroke key) {
        char character = key.getCharacter();
        if (key.isAltDown()) {
            // The terminal reports Escape followed quickly by another key as Alt plus that key, so handle the Escape
            // first.
            goBack();
        }
        if (key.isCtrlDown()) {
            hasQuit |= character == 'c';
        } else if (isTyping) {
            search += character;
        } else {
            handleCommandKey(character);
        }
    }

    private void handleCommandKey(char character) {
        switch (character) {
            case 'q' -> hasQuit = true;
            case 'c' -> show(View.CLUSTERS);
            case 'n' -> show(View.NODES);
            case '?' -> show(view == View.HELP ? viewBeforeHelp : View.HELP);
            case '/' -> {
                isTyping = true;
                search = "";
            }
            case 'k' -> move(-1);
            case 'j' -> move(1);
            case 'g' -> move(-SCROLL_TO_END_LINES);
            case 'G' -> move(SCROLL_TO_END_LINES);
            default -> {}
        }
    }

    private void handleEnter() {
        if (isTyping) {
            isTyping = false;
        } else if (view == View.CLUSTERS && !listedClusters.isEmpty()) {
            open(listedClusters.get(cursor()));
        }
    }

    private void goBack() {
        if (isTyping || !search.isEmpty()) {
            isTyping = false;
            search = "";
        } else {
            show(view == View.HELP ? viewBeforeHelp : View.CLUSTERS);
        }
    }

    private void show(View nextView) {
        viewBeforeHelp = view;
        view = nextView;
        search = "";
        verticalOffset = 0;
        horizontalOffset = 0;
    }

    private void move(int lineCount) {
        if (view != View.CLUSTERS) {
            verticalOffset += lineCount;
        } else if (!listedClusters.isEmpty()) {
            selectedCluster =
                    Optional.of(listedClusters.get(clamp(cursor() + lineCount, 0, listedClusters.size() - 1)));
        }
    }

    private static int clamp(int value, int min, int max) {
        return Math.max(min, Math.min(max, value));
    }
}
