package jobs;

import io.raftlite.client.RaftClient;
import java.util.List;

public class Producer {
    public static void main(String[] args) {
        JobQueue codecs = new JobQueue();
        try (RaftClient client = RaftClient.connect(List.copyOf(Worker.MEMBERS.values()))) {
            client.typed(codecs.commands()::encode, codecs.results()::decode)
                    .submit(new JobQueue.Put(args[0], Integer.parseInt(args[1])))
                    .join();
        }
    }
}
