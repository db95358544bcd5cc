package io.quorate.base.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/**
 * Suggests the intended word for a misspelling. The edit distance counts insertions, deletions, substitutions and swaps
 * of adjacent letters.
 */
public final class Suggestion {

    private Suggestion() {}

    /** Returns the nearest candidate within the maximum distance, ignoring case. The first candidate wins a tie. */
    public static Optional<String> nearest(String word, Collection<String> candidates, int maxDistance) {
        String lowerCaseWord = word.toLowerCase(Locale.ROOT);
        return candidates.stream()
                .filter(candidate -> distance(lowerCaseWord, candidate.toLowerCase(Locale.ROOT)) <= maxDistance)
                // A very short candidate is within the distance of any short word, so it is not suggested.
                .filter(candidate -> candidate.length() > maxDistance)
                .min(Comparator.comparingInt(candidate -> distance(lowerCaseWord, candidate.toLowerCase(Locale.ROOT))));
    }

    public static int distance(String a, String b) {
        int[][] distances = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                distances[i][j] = i == 0 || j == 0 ? i + j : distanceAt(distances, a, b, i, j);
            }
        }
        return distances[a.length()][b.length()];
    }

    private static int distanceAt(int[][] distances, String a, String b, int i, int j) {
        int substitutionCost = distances[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        int best = Math.min(substitutionCost, Math.min(distances[i - 1][j], distances[i][j - 1]) + 1);
        boolean swapped = i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1);
        return swapped ? Math.min(best, distances[i - 2][j - 2] + 1) : best;
    }
}
