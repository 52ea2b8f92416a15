package hotel;

import io.raftlite.typed.*;
import java.util.*;

/** The first release, which knows nothing of versions. A booking returns its number. */
public class FirstHotel extends TypedMachine<FirstHotel.Command, Integer, List<FirstHotel.Stay>> {
    sealed interface Command {}

    record Book(String guest, int nights) implements Command {}

    record Stay(String guest, int nights) {}

    private List<Stay> stays = new ArrayList<>();

    protected Integer apply(Command command) {
        Book book = (Book) command;
        stays.add(new Stay(book.guest(), book.nights()));
        return stays.size();
    }

    protected List<Stay> state() {
        return stays;
    }

    protected void restore(List<Stay> state) {
        stays = state;
    }

    static Command parse(String[] words) {
        if (words.length != 3 || !words[0].equals("book")) {
            throw new IllegalArgumentException("type book GUEST NIGHTS, or show");
        }
        return new Book(words[1], Integer.parseInt(words[2]));
    }
}
