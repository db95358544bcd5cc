package io.quorate.service.api.v2;

import java.util.List;
import java.util.Optional;

@ApiDoc("One page of a list.")
public record Page<T>(
        @ApiDoc("The items on this page.") List<T> items,
        @ApiDoc("The number of items in the whole list.") long total,

        @ApiDoc("Path and query of the next page; null on the last page.")
        Optional<String> next) {

    public Page {
        items = List.copyOf(items);
    }
}
