package billing;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultAfterRollbackProcessor;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.util.backoff.FixedBackOff;

/** This Spring Kafka service forwards its listener's result. MODE selects a profile in application.properties. */
@SpringBootApplication
public class Billing {
  public static void main(String[] arguments) {
    SpringApplication.run(Billing.class, arguments);
  }

  @KafkaListener(topics = "${IN}")
  @SendTo("${OUT}")
  public String bill(String order) {
    return "{\"invoiceFor\": " + order + "}";
  }

  /** By default, Spring skips a record after ten failed attempts. */
  @Bean
  @Profile("safest")
  DefaultAfterRollbackProcessor<Object, Object> retryWithoutLimit() {
    return new DefaultAfterRollbackProcessor<>(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS));
  }
}
