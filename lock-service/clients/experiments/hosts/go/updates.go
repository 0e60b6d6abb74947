package main

import (
	"context"
	"database/sql"
	"log"
	"net/http"
	"time"

	holdfast "github.com/holdfast/holdfast/lock-service/clients/go"
)

func deposit(ctx context.Context, client *holdfast.Client, db *sql.DB, id string) error {
	return client.Run(ctx, "accounts/"+id, func(ctx context.Context, lease *holdfast.Lease) error {
		return addOne(ctx, db, id, lease.Token())
	}, holdfast.Wait(10*time.Second))
}

func addOne(ctx context.Context, db *sql.DB, id string, token int64) error {
	tx, err := db.BeginTx(ctx, nil) // A loss of the lease cancels ctx, which rolls back.
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "update accounts set fence = $1 where id = $2 and fence < $1", token, id); err != nil {
		return err
	}
	var balance int64
	if err := tx.QueryRowContext(ctx, "select balance from accounts where id = $1", id).Scan(&balance); err != nil {
		return err
	}
	const fenced = "update accounts set balance = $1, fence = $2 where id = $3 and fence <= $2 returning balance"
	if err := tx.QueryRowContext(ctx, fenced, balance+1, token, id).Scan(&balance); err != nil {
		return err // sql.ErrNoRows if a later holder has written.
	}
	return tx.Commit()
}

func handle(route string, work func(context.Context, string) error) {
	http.HandleFunc("POST /accounts/{id}/"+route, func(w http.ResponseWriter, r *http.Request) {
		if err := work(r.Context(), r.PathValue("id")); err != nil {
			log.Print(err)
			w.WriteHeader(http.StatusInternalServerError)
		}
	})
}

// updates runs the recipe of the Go page behind an HTTP server, for updates/table.py.
func updates(arguments []string) {
	client := connect(holdfast.Config{})
	db, err := sql.Open("postgres", "sslmode=disable")
	if err != nil {
		log.Fatal(err)
	}
	db.SetMaxOpenConns(10)
	handle("locked", func(ctx context.Context, id string) error { return deposit(ctx, client, db, id) })
	handle("unlocked", func(ctx context.Context, id string) error { return addOne(ctx, db, id, 0) })
	log.Fatal(http.ListenAndServe("127.0.0.1:"+arguments[0], nil))
}
