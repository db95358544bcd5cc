package io.quorate.model.users;

import java.util.List;
import java.util.Optional;

/** @param clusters the aliases of the clusters that the role applies to; empty if the role applies to all clusters */
public record Grant(Role role, Optional<List<String>> clusters) {}
