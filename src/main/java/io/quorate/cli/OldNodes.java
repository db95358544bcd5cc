package io.quorate.cli;

import io.quorate.client.QuorateException;

/** Recognises the error with which an older node answers a request that a later release added. */
final class OldNodes {

    private OldNodes() {}

    static boolean isUnknownPath(RuntimeException error) {
        if (error instanceof QuorateException.Refused refusal) {
            return refusal.document().path("type").asText().equals("urn:quorate:problem:unknown-path");
        }
        return error instanceof QuorateException.Unexpected unexpected && unexpected.status() == 404;
    }
}
