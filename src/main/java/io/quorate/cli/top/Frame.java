package io.quorate.cli.top;

import java.util.List;
import java.util.Optional;

/**
 * One screen of painted lines.
 *
 * @param body the part that scrolls
 * @param left the columns of the body that are scrolled out of view
 * @param cursor the index of the highlighted line in the body
 */
record Frame(List<String> header, List<String> body, int left, Optional<Integer> cursor, String footer) {}
