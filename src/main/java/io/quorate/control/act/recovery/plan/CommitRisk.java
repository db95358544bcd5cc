package io.quorate.control.act.recovery.plan;

import io.quorate.model.LostCommits.Certainty;

/** Why a successor lacks, or may lack, commits that the failed primary has acknowledged to its clients. */
public record CommitRisk(Certainty certainty, String description) {}
