package io.concordcache.benchmarks.application.helpdesk;

import io.concordcache.benchmarks.helpdesk.Agent;
import io.concordcache.benchmarks.helpdesk.Customer;
import io.concordcache.benchmarks.helpdesk.Project;
import io.concordcache.benchmarks.helpdesk.Purchase;
import io.concordcache.benchmarks.helpdesk.Remark;
import io.concordcache.benchmarks.helpdesk.Request;
import io.concordcache.benchmarks.helpdesk.Ticket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;
import org.springframework.data.jpa.repository.support.JpaRepositoryFactory;

/** The application's code on Spring Data JPA. Unlike the plain form, it shows agents, and so loads an inverse one-to-one. */
final class SpringDataHelpdesk {
    private static final Pageable NEWEST =
            PageRequest.of(0, Request.PAGE_SIZE, Sort.by("id").descending());

    interface Customers extends JpaRepository<Customer, Long> {
        Customer findByEmail(String email);

        @Modifying
        @Query("update Customer c set c.logins = c.logins + 1 where c.id = ?1")
        void countLogin(long id);
    }

    interface Orders extends JpaRepository<Purchase, Long> {
        Page<Purchase> findByCustomerId(long customer, Pageable page);

        List<Purchase> findByCustomerIdAndCentsLessThan(long customer, int cents, Pageable page);

        List<Purchase> findTop20ByOrderByIdDesc();
    }

    interface Tickets extends JpaRepository<Ticket, Long> {
        Page<Ticket> findByProjectIdAndStatus(long project, Ticket.Status status, Pageable page);

        @Query("select t from Ticket t where t.assignee.id = ?1")
        Page<Ticket> findAssigned(long agent, Pageable page);

        List<Ticket> findByTitleLike(String pattern, Pageable page);

        @Query("select t.status, count(t) from Ticket t where t.project.id = ?1 group by t.status order by t.status")
        List<Object[]> countByStatus(long project);

        @Modifying
        @Query("update Ticket t set t.views = t.views + 1 where t.id = ?1")
        void countView(long id);
    }

    interface Remarks extends JpaRepository<Remark, Long> {}

    interface Projects extends JpaRepository<Project, Long> {}

    interface Agents extends JpaRepository<Agent, Long> {}

    private final Customers customers;
    private final Orders orders;
    private final Tickets tickets;
    private final Remarks remarks;
    private final Projects projects;
    private final Agents agents;

    SpringDataHelpdesk(JpaRepositoryFactory repositories) {
        customers = repositories.getRepository(Customers.class);
        orders = repositories.getRepository(Orders.class);
        tickets = repositories.getRepository(Tickets.class);
        remarks = repositories.getRepository(Remarks.class);
        projects = repositories.getRepository(Projects.class);
        agents = repositories.getRepository(Agents.class);
    }

    /** Returns the lines of the page, of which a write has none. It needs a transaction. */
    List<String> serve(Request request) {
        List<Object> page = new ArrayList<>();
        switch (request.action()) {
            case SHOW_CUSTOMER -> page.add(customers.findByEmail(request.email()));
            case SHOW_ORDERS -> show(orders.findByCustomerId(request.customer(), NEWEST), page);
            case SHOW_ORDER -> page.add(orders.findById(request.order()).orElseThrow());
            case SHOW_PROJECT ->
                show(tickets.findByProjectIdAndStatus(request.project(), request.status(), NEWEST), page);
            case SHOW_TICKET -> {
                Ticket ticket = ticket(request);
                page.add(ticket);
                page.add(ticket.getAssignee());
                page.addAll(ticket.getRemarks());
            }
            case SHOW_ASSIGNED -> {
                page.add(agent(request));
                show(tickets.findAssigned(request.agent(), NEWEST), page);
            }
            case SHOW_COUNTS -> tickets.countByStatus(request.project()).forEach(row -> page.add(Arrays.toString(row)));
            case SHOW_LATEST -> page.addAll(orders.findTop20ByOrderByIdDesc());
            case SHOW_SEARCH -> page.addAll(tickets.findByTitleLike(request.pattern(), NEWEST));
            case SHOW_UNIQUE ->
                page.addAll(orders.findByCustomerIdAndCentsLessThan(request.customer(), request.choice(), NEWEST));
            case LOG_IN ->
                customers.countLogin(customers.findByEmail(request.email()).getId());
            case ADD_ORDER -> orders.save(Purchase.of(customer(request), request.choice()));
            case ADD_TICKET ->
                tickets.save(Ticket.of(
                        projects.getReferenceById(request.project()),
                        customer(request),
                        agent(request),
                        request.title()));
            case ADD_REMARK -> remarks.save(ticket(request).addRemark(request.title()));
            case CHANGE_STATUS -> ticket(request).advanceStatus();
            case ASSIGN -> ticket(request).assignTo(agent(request));
            case COUNT_VIEW -> tickets.countView(request.ticket());
        }
        return page.stream().map(Object::toString).toList();
    }

    private static void show(Page<?> rows, List<Object> page) {
        page.addAll(rows.getContent());
        page.add(rows.getTotalElements());
    }

    private Customer customer(Request request) {
        return customers.findById(request.customer()).orElseThrow();
    }

    private Ticket ticket(Request request) {
        return tickets.findById(request.ticket()).orElseThrow();
    }

    private Agent agent(Request request) {
        return agents.findById(request.agent()).orElseThrow();
    }
}
