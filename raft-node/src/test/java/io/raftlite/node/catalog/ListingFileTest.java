package io.raftlite.node.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ListingFileTest {
    @Test
    void only_an_undamaged_file_is_read(@TempDir Path directory) throws IOException {
        ListingFile listing = new ListingFile("id", "cluster", "catalog/7", 19, true);
        listing.write(directory);
        assertThat(ListingFile.read(directory)).contains(listing);

        Path file = directory.resolve("listing");
        Files.writeString(file, Files.readString(file).replace("index=19", "index=11"));

        assertThat(ListingFile.read(directory)).isEmpty();
    }
}
