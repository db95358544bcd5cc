package io.quorate.cli.top;

import com.googlecode.lanterna.SGR;
import com.googlecode.lanterna.TerminalSize;
import com.googlecode.lanterna.TextColor;
import com.googlecode.lanterna.graphics.TextGraphics;
import com.googlecode.lanterna.input.KeyStroke;
import com.googlecode.lanterna.screen.TerminalScreen;
import com.googlecode.lanterna.terminal.ansi.UnixLikeTerminal.CtrlCBehaviour;
import com.googlecode.lanterna.terminal.ansi.UnixTerminal;
import io.quorate.cli.output.Style;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The terminal in full-screen mode. The terminal's previous state is restored by {@code close}, or when a signal ends
 * the JVM.
 */
final class Display implements AutoCloseable {

    private final AtomicBoolean isResizeSignalled = new AtomicBoolean();
    private final TerminalScreen screen;

    Display() throws IOException {
        screen = new TerminalScreen(
                new UnixTerminal(System.in, System.out, StandardCharsets.UTF_8, CtrlCBehaviour.TRAP) {
                    // Lanterna measures the terminal by moving the cursor. On the signal's thread, that would
                    // misplace the text that is being drawn.
                    @Override
                    protected void registerTerminalResizeListener(Runnable measureSize) throws IOException {
                        super.registerTerminalResizeListener(() -> isResizeSignalled.set(true));
                    }
                });
        screen.startScreen();
        screen.setCursorPosition(null);
    }

    /** Does not block. */
    Optional<KeyStroke> pollKey() throws IOException {
        return Optional.ofNullable(screen.pollInput());
    }

    /** If this returns true, the caller must draw again. */
    boolean wasResized() throws IOException {
        if (!isResizeSignalled.getAndSet(false)) {
            return false;
        }
        // Measuring tells the screen its new size.
        screen.getTerminal().getTerminalSize();
        screen.doResizeIfNecessary();
        // A terminal that has shrunk and grown again has its old size, but has lost text.
        screen.clear();
        return true;
    }

    TerminalSize size() {
        return screen.getTerminalSize();
    }

    void draw(Frame frame) throws IOException {
        screen.newTextGraphics().fill(' ');
        int row = 0;
        for (String line : frame.header()) {
            drawLine(line, 0, row++, false);
        }
        for (int i = 0; i < frame.body().size(); i++) {
            drawLine(
                    frame.body().get(i),
                    -frame.horizontalOffset(),
                    row++,
                    frame.cursor().equals(Optional.of(i)));
        }
        drawLine(frame.footer(), 0, Math.max(row, size().getRows() - 1), false);
        screen.refresh();
    }

    private void drawLine(String line, int firstColumn, int row, boolean isSelected) {
        int column = firstColumn;
        for (Style.Span span : Style.spans(isSelected ? line + " ".repeat(size().getColumns()) : line)) {
            TextGraphics graphics = screen.newTextGraphics();
            span.tone().ifPresent(tone -> applyTone(tone, graphics));
            if (isSelected) {
                graphics.enableModifiers(SGR.REVERSE);
            }
            graphics.putString(column, row, span.text());
            column += Columns.width(span.text());
        }
        // Mark a line that is cut off. Otherwise a clipped port or number would look like a different, valid value.
        if (firstColumn + Columns.width(line) > size().getColumns()) {
            screen.newTextGraphics().putString(size().getColumns() - 1, row, ">", SGR.REVERSE);
        }
    }

    private static void applyTone(Style.Tone tone, TextGraphics graphics) {
        graphics.setForegroundColor(
                switch (tone) {
                    case GOOD -> TextColor.ANSI.GREEN;
                    case WARNING -> TextColor.ANSI.YELLOW;
                    case BAD -> TextColor.ANSI.RED;
                    case INFO -> TextColor.ANSI.CYAN;
                    case BOLD, FAINT -> TextColor.ANSI.DEFAULT;
                });
        if (tone == Style.Tone.BOLD || tone == Style.Tone.BAD) {
            graphics.enableModifiers(SGR.BOLD);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            screen.close();
        } finally {
            // Closing the terminal restores echo and line editing. Nothing else would, because the client exits without
            // running shutdown hooks.
            screen.getTerminal().close();
        }
    }
}
