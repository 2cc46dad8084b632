/*
 * Holds each packet that the kernel sends to a TUN device for a fixed time, and then gives it back.
 * This stands in for netem, which many kernels of virtual machines lack.
 *
 * usage: delay-line DEVICE NANOSECONDS
 */
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/queue.h>
#include <sys/select.h>
#include <time.h>
#include <unistd.h>

struct packet {
    STAILQ_ENTRY(packet) next;
    int64_t arrival;
    size_t length;
    char content[];
};

/* The windows of TCP bound this queue. */
static STAILQ_HEAD(, packet) held = STAILQ_HEAD_INITIALIZER(held);

static int64_t clock_nanos(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return INT64_C(1000000000) * time.tv_sec + time.tv_nsec;
}

static int attach(const char *name) {
    int device = open("/dev/net/tun", O_NONBLOCK | O_RDWR);
    struct ifreq request = {0};
    request.ifr_flags = IFF_NO_PI | IFF_TUN;
    snprintf(request.ifr_name, sizeof request.ifr_name, "%s", name);
    if (device == -1 || ioctl(device, TUNSETIFF, &request) == -1) {
        err(1, "cannot attach to %s through /dev/net/tun", name);
    }
    return device;
}

static void take_all(int device, int64_t delay) {
    static char buffer[1 << 16];
    ssize_t length;
    while ((length = read(device, buffer, sizeof buffer)) != -1) {
        struct packet *packet = malloc(sizeof *packet + length);
        if (packet == NULL) {
            err(1, "cannot hold a packet");
        }
        packet->arrival = clock_nanos() + delay;
        packet->length = length;
        memcpy(packet->content, buffer, length);
        STAILQ_INSERT_TAIL(&held, packet, next);
    }
    if (errno != EAGAIN) {
        err(1, "cannot read a packet");
    }
}

/* Returns the time until the next packet is due, or 0 if none is held. */
static int64_t deliver_due(int device) {
    while (!STAILQ_EMPTY(&held)) {
        struct packet *oldest = STAILQ_FIRST(&held);
        int64_t remaining = oldest->arrival - clock_nanos();
        if (remaining > 0) {
            return remaining;
        }
        if (write(device, oldest->content, oldest->length) == -1) {
            err(1, "cannot deliver a packet");
        }
        STAILQ_REMOVE_HEAD(&held, next);
        free(oldest);
    }
    return 0;
}

int main(int count, char **arguments) {
    int64_t delay = count == 3 ? strtoll(arguments[2], NULL, 10) : 0;
    if (delay < 1 || delay > 999999999) {
        errx(2, "usage: delay-line DEVICE NANOSECONDS, with less than a second");
    }
    pid_t parent = getppid();
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    if (parent == 1 || getppid() != parent) {
        return 0; /* the command has already ended */
    }
    prctl(PR_SET_TIMERSLACK, 1); /* the default would add 50 microseconds */
    int device = attach(arguments[1]);
    while (1) {
        struct timespec pause = {.tv_nsec = deliver_due(device)};
        fd_set readable;
        FD_ZERO(&readable);
        FD_SET(device, &readable);
        if (pselect(device + 1, &readable, NULL, NULL, pause.tv_nsec > 0 ? &pause : NULL, NULL) > 0) {
            take_all(device, delay);
        }
    }
}
