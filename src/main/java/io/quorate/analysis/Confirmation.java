package io.quorate.analysis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * How much must have been seen of a server's failure before it is repaired. Asking for more makes a failover later and
 * a needless one rarer. It can only add to what {@link Judge} asks for in any case: nobody contradicts, nobody is
 * undecided, and silence is no verdict before the second attempt.
 *
 * @param attempts probes or pulses in a row that must have failed; 1 or more ({@code FailureConfirmationAttempts})
 * @param window how long the failure must have lasted, counted from the beginning of the first failed attempt ({@code
 *     FailureConfirmationSeconds})
 * @param witnesses replicas that must have lost their connection to the server, or all that answer where those are fewer;
 *     1 or more ({@code FailureConfirmationReplicas})
 * @param stall how long a primary that may still acknowledge commits must be silent ({@code PrimaryStallSeconds}); see
 *     {@link StallPolicy}
 */
public record Confirmation(int attempts, Duration window, int witnesses, Duration stall) {

    private static final Duration DEFAULT_STALL = Duration.ofSeconds(8);

    /** As soon as it is certain. */
    public static final Confirmation DEFAULT = new Confirmation(1, Duration.ZERO, 1);

    /** A busy server, or a lost packet, leaves one question unanswered; a refused connection is an answer. */
    private static final int ATTEMPTS_IN_SILENCE = 2;

    /** With the default wait for a silent primary. */
    public Confirmation(int attempts, Duration window, int witnesses) {
        this(attempts, window, witnesses, DEFAULT_STALL);
    }

    public Confirmation {
        if (stall.isNegative()) {
            throw new IllegalArgumentException("PrimaryStallSeconds must be 0 or more, not " + stall);
        }
        if (attempts < 1 || witnesses < 1 || window.isNegative()) {
            throw new IllegalArgumentException("a failure is confirmed by 1 or more attempts, 1 or more replicas and a"
                    + " time of 0 or more, not by " + attempts + ", " + witnesses + " and " + window);
        }
    }

    public Confirmation withStall(Duration value) {
        return new Confirmation(attempts, window, witnesses, value);
    }

    /** @param isRefused whether the host said that nobody listens there */
    int attemptsWanted(boolean isRefused) {
        return isRefused ? attempts : Math.max(attempts, ATTEMPTS_IN_SILENCE);
    }

    /**
     * One that does not answer can testify to nothing, and may have died with the server's host: waiting for it would keep
     * the cluster from being repaired.
     *
     * @param answering how many of the server's replicas answer
     */
    int witnessesWanted(int answering) {
        return Math.max(1, Math.min(witnesses, answering));
    }

    /**
     * What it takes to believe that a server which gives no answer is dead, for people: {@code 2 attempts, 5.0 s, 1
     * replica}.
     *
     * @param answering how many of the server's replicas answer
     */
    public String askedOfSilence(int answering) {
        return words(attemptsWanted(false), window, witnessesWanted(answering));
    }

    /** For people: {@code 2 attempts, 5.0 s, 1 replica}. */
    static String words(int attempts, Duration window, int witnesses) {
        List<String> words = new ArrayList<>(3);
        words.add(attempts + (attempts == 1 ? " attempt" : " attempts"));
        if (!window.isZero()) {
            words.add(seconds(window));
        }
        words.add(witnesses + (witnesses == 1 ? " replica" : " replicas"));
        return String.join(", ", words);
    }

    static String seconds(Duration span) {
        return span.toMillis() / 1000.0 + " s";
    }
}
