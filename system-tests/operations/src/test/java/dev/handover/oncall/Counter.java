package dev.handover.oncall;

import dev.handover.harness.Child;
import dev.handover.shared.SharedState;
import org.springframework.boot.SpringApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Adds shared state to {@link Orders}, so that callers can write and read. */
@RestController
class Counter {
    private final SharedState shared;

    Counter(SharedState shared) {
        this.shared = shared;
    }

    public static void main(String[] arguments) {
        Child.endWithParent();
        SpringApplication.run(new Class<?>[] {Orders.class, Counter.class}, arguments);
    }

    @GetMapping("/write")
    public String write() {
        shared.map("orders").put("last", "tea");
        return "written";
    }

    @GetMapping("/read")
    public String read() {
        return shared.map("orders").get("last");
    }
}
