package hotel;

import io.raftlite.sim.ClusterSimulation;
import io.raftlite.sim.Lots;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class HotelTest {

    private final Hotel codecs = new Hotel();

    private ByteBuffer command(Lots random) {
        int nights = (int) random.between(1, 21);
        return codecs.commands()
                .encode(
                        random.happens(0.8)
                                ? new Hotel.Book("ann", nights)
                                : new Hotel.Extend((int) random.between(1, 9), nights));
    }

    @Test
    void the_second_release_keeps_the_bookings_of_the_first() {
        ClusterSimulation.of(Hotel::new)
                .upgradedFrom(FirstHotel::new)
                .commands(this::command)
                .seeds(1, 5)
                .run();
    }
}
