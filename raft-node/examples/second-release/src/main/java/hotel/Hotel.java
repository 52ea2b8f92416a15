package hotel;

import io.raftlite.replica.*;
import io.raftlite.typed.*;
import java.util.*;

/** The second release of {@link FirstHotel}. It limits the nights, extends stays, and gives each stay a rate. */
public class Hotel extends TypedMachine<Hotel.Command, Integer, List<Hotel.Stay>> {
    static final int REFUSED = 0;
    static final int MAX_NIGHTS = 14;
    static final int OLD_RATE = 80;
    static final int RATE = 95;

    private List<Stay> stays = new ArrayList<>();

    sealed interface Command {}

    record Book(String guest, int nights) implements Command {}

    @Since(2)
    record Extend(int booking, int nights) implements Command {}

    record Stay(String guest, int nights, int rate) {} // the rate is new, and 0 in old data

    public Optional<Versions> declaredVersions() {
        return Optional.of(new Versions(1, 2)); // the version of existing data, and the latest one
    }

    protected void migrateTo(ApplyContext entry) {
        if (entry.version() == 2) {
            stays.replaceAll(stay -> new Stay(stay.guest(), stay.nights(), OLD_RATE));
        }
    }

    protected Integer apply(Command command, ApplyContext entry) {
        if (!(command instanceof Book book)) {
            return extend((Extend) command);
        }
        if (entry.version() >= 2 && book.nights() > MAX_NIGHTS) { // the version of this entry, also in a replay
            return REFUSED;
        }
        stays.add(new Stay(book.guest(), book.nights(), entry.version() >= 2 ? RATE : 0));
        return stays.size();
    }

    private int extend(Extend extend) {
        if (extend.booking() < 1 || extend.booking() > stays.size()) {
            return REFUSED;
        }
        Stay stay = stays.get(extend.booking() - 1);
        if (extend.nights() > MAX_NIGHTS - stay.nights()) {
            return REFUSED;
        }
        stays.set(extend.booking() - 1, new Stay(stay.guest(), stay.nights() + extend.nights(), stay.rate()));
        return extend.booking();
    }

    protected List<Stay> state() {
        return stays;
    }

    protected void restore(List<Stay> state) {
        stays = state;
    }

    static Command parse(String[] words) {
        return switch (words.length == 3 ? words[0] : "") {
            case "book" -> new Book(words[1], Integer.parseInt(words[2]));
            case "extend" -> new Extend(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            default -> throw new IllegalArgumentException("type book GUEST NIGHTS, extend BOOKING NIGHTS, or show");
        };
    }
}
