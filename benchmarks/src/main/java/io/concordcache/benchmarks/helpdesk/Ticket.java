package io.concordcache.benchmarks.helpdesk;

import static java.util.Objects.requireNonNull;

import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.FetchType;
import jakarta.persistence.Index;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A support case. It is the only entity with a version. */
@Entity
@Table(indexes = {@Index(columnList = "project_id, status"), @Index(columnList = "assignee_id")})
public class Ticket extends BaseEntity {
    /** The stage of a ticket. */
    public enum Status {
        OPEN,
        PENDING,
        RESOLVED,
        CLOSED;

        static Status of(int number) {
            return List.of(values()).get(number % values().length);
        }
    }

    @Version
    int version;

    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    Project project;

    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    Customer reporter;

    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    Agent assignee;

    @Enumerated(EnumType.STRING)
    Status status = Status.OPEN;

    String title = "";
    int views;

    @OneToMany(mappedBy = "ticket")
    @OrderBy
    List<Remark> remarks = new ArrayList<>();

    public static Ticket of(Project project, Customer reporter, Agent assignee, String title) {
        Ticket ticket = new Ticket();
        ticket.project = project;
        ticket.reporter = reporter;
        ticket.assignee = assignee;
        ticket.title = title;
        return ticket;
    }

    public Agent getAssignee() {
        return requireNonNull(assignee);
    }

    public void assignTo(Agent agent) {
        assignee = agent;
    }

    public List<Remark> getRemarks() {
        return remarks;
    }

    /** Updates both sides of the association. The caller persists the result. */
    public Remark addRemark(String body) {
        Remark remark = new Remark();
        remark.ticket = this;
        remark.body = body;
        remarks.add(remark);
        return remark;
    }

    public void advanceStatus() {
        status = switch (status) {
            case OPEN -> Status.PENDING;
            case PENDING -> Status.RESOLVED;
            case RESOLVED -> Status.CLOSED;
            case CLOSED -> Status.OPEN;
        };
    }

    @Override
    public String toString() {
        return "Ticket " + id + ": " + title + ", " + status + ", agent "
                + getAssignee().getId() + ", " + views + " views";
    }
}
