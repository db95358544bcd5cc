package io.quorate.cli.top;

import java.util.List;
import java.util.Optional;

/**
 * One screen of text. The lines may contain colour codes.
 *
 * @param body the part that scrolls
 * @param horizontalOffset how many columns of the body are scrolled out of view to the left
 * @param cursor the index of the highlighted line in the body
 */
record Frame(List<String> header, List<String> body, int horizontalOffset, Optional<Integer> cursor, String footer) {}
