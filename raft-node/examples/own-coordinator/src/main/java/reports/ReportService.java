package reports;

import io.raftlite.client.RaftClient;
import io.raftlite.client.recipes.CachedKeys;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import io.raftlite.client.recipes.WorkDivision;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A service that caches its settings, runs a job at one instance, divides another one among all, and takes a lock, with no other process. */
@SpringBootApplication
public class ReportService {
    private static final Logger logger = LoggerFactory.getLogger(ReportService.class);
    private static final int PARTS = 64;

    @Bean
    CachedKeys settings(RaftClient client) {
        return new CachedKeys(client, "config/");
    }

    @Bean
    @Lazy
    LeaderElection reporter(RaftClient client, CachedKeys settings, @Value("${raft.id:a client}") String instance) {
        return new LeaderElection(client, "jobs/reports", instance, token -> {
            while (true) { // the thread is interrupted when this instance no longer leads
                logger.info("reports on {} with the token {}", topic(settings), token);
                Thread.sleep(1_000);
            }
        });
    }

    @Bean
    @Lazy
    WorkDivision billing(RaftClient client, @Value("${raft.id:${HOSTNAME:a client}}") String instance) {
        Archive archive = new Archive(client);
        return new WorkDivision(client, "jobs/billing", instance, PARTS, (part, token) -> {
            logger.info("bills part {} with the token {}", part, token);
            while (archive.write(part, token, "billed by " + instance)) {
                Thread.sleep(1_000); // interrupted when the part moves
            }
            logger.warn("the archive has refused part {} with the old token {}", part, token);
        });
    }

    @Bean
    ApplicationListener<ApplicationReadyEvent> beginWork(ListableBeanFactory beans) {
        return _ -> {
            beans.getBeansOfType(LeaderElection.class);
            beans.getBeansOfType(WorkDivision.class);
        };
    }

    private static String topic(CachedKeys settings) {
        return settings.get("config/topic").orElse("everything");
    }

    @RestController
    record Routes(RaftClient client, CachedKeys settings) {
        @GetMapping("/topic")
        String currentTopic() {
            return topic(settings);
        }

        @GetMapping("/billers/{customer}")
        String biller(@PathVariable String customer) {
            return WorkDivision.owner(client, "jobs/billing", WorkDivision.partOf(customer, PARTS))
                    .orElse("nobody at the moment");
        }

        @PostMapping("/invoices/{customer}")
        String invoice(@PathVariable String customer) {
            try (Lock lock = Lock.acquire(client, "invoices/" + customer, Duration.ofSeconds(10))) {
                return "invoiced " + customer + " with the token " + lock.token();
            }
        }
    }

    public static void main(String[] args) {
        SpringApplication.run(ReportService.class, args);
    }
}
