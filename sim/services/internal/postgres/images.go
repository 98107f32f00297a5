package postgres

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// A postgres writes a recipe. Its fields are what the images, and the server without one, differ in.
type postgres struct {
	*recipe.Reader
	bin   string
	major int // of the installation

	version string // of the image, as its tag has it
	musl    bool   // the image is built on Alpine
	locales locales

	data                string
	superuser, password string
	initdb              []string // further arguments of that program
	method              string   // by which other nodes log in; "" for any with a password
	conf, rules         string   // further lines of postgresql.conf and of pg_hba.conf
	args                []string // of the server
	setup               string   // a script that runs before the files
	files               []string
	user, userPassword  string // who runs the files
	database            string // and where
	ownPort             string // that a variable of the image sets
}

// An Extension is what an image adds to PostgreSQL.
type Extension struct {
	name, debian, conda string
	setup               func(*postgres) // may be nil
}

// The extensions that have images.
var (
	NoExtension = Extension{}
	Vector      = Extension{"vector", "postgresql-%d-pgvector", "pgvector", nil}
	PostGIS     = Extension{"postgis", "postgresql-%d-postgis-3", "postgis", (*postgres).addPostGIS}
	Timescale   = Extension{"timescaledb", "postgresql-%d-timescaledb", "", (*postgres).addTimescale}
)

// majorInTag matches the version of PostgreSQL in a tag such as "0.8.0-pg16".
var majorInTag = regexp.MustCompile(`\bpg([0-9.]+)`)

// newPostgres finds the installation.
func newPostgres(s *stack.Service, tag string, e Extension) (p *postgres, err error) {
	p = &postgres{Reader: recipe.NewReader(s, tag)}
	if p.bin, err = installed.Postgres(); err != nil {
		return p, err
	}
	version, err := recipe.VersionOf(filepath.Join(p.bin, "postgres"), "--version")
	if err != nil {
		return p, err
	}
	major, _, _ := strings.Cut(version, ".")
	p.major, _ = strconv.Atoi(major) // else it counts as old
	if m := majorInTag.FindStringSubmatch(tag); m != nil {
		tag = m[1]
	} else if e.name != "" && e.name != "postgis" {
		tag = "" // it has the version of the extension
	}
	p.Compare("PostgreSQL", version, tag)
	if p.version = tag; tag == "" && e.name != "" {
		p.version = version
	}
	p.SetPath(p.bin)
	if e.name != "" {
		err = installed.PostgresExtension(p.bin, e.name, strings.ReplaceAll(e.debian, "%d", major), e.conda)
	}
	return p, err
}

// Official reads a service with the image postgres, or with one that adds an extension to that.
func (e Extension) Official(s *stack.Service, tag string) *recipe.Recipe {
	p, err := newPostgres(s, tag, e)
	if err != nil { // the image itself may run
		p.officialUsers()
		p.args = s.Command
		p.offerLogin()
		return p.Fail(err)
	}
	var serves bool
	if p.args, serves = p.Arguments("postgres"); !serves {
		return p.Done()
	}
	p.data = cmp.Or(p.Getenv("PGDATA"), dataDir)
	p.officialUsers()
	p.initdb, p.method = p.Flags("POSTGRES_INITDB_ARGS"), p.Getenv("POSTGRES_HOST_AUTH_METHOD")
	if p.password == "" && p.method != "trust" {
		p.Problem("environment", "the image does not start without POSTGRES_PASSWORD or POSTGRES_HOST_AUTH_METHOD=trust")
		p.method = "trust"
	}
	p.Mention("POSTGRES_INITDB_WALDIR", "POSTGRES_INITDB_XLOGDIR")
	if closedSince := 15; recipe.Before(p.version, closedSince) && p.major >= closedSince {
		for _, database := range []string{"template1", "postgres"} { // as the image's version has it
			p.sql(database, "grant create on schema public to public")
		}
	}
	if !slices.Contains([]string{"postgres", "template0", "template1"}, p.database) {
		p.sql("postgres", "create database "+identifier(p.database))
	}
	p.musl = strings.Contains(tag, "alpine") || e.name == "timescaledb"
	if p.files = p.InitFiles(false); !p.musl {
		slices.SortFunc(p.files, recipe.InEnglish)
	}
	if e.setup != nil {
		e.setup(p)
	}
	r := p.finish("POSTGRES_USER="+p.superuser, "POSTGRES_PASSWORD="+p.password, "POSTGRES_DB="+p.database)
	r.Login.NeedsSCRAM = p.needsSCRAM()
	return r
}

func (p *postgres) officialUsers() {
	p.superuser, p.password = cmp.Or(p.Variable("POSTGRES_USER"), "postgres"), p.Variable("POSTGRES_PASSWORD")
	p.user, p.userPassword, p.database = p.superuser, p.password, cmp.Or(p.Variable("POSTGRES_DB"), p.superuser)
}

func (p *postgres) addPostGIS() {
	if p.Hides(recipe.InitDir) { // the image does this by a file there
		return
	}
	p.sql("postgres", "create database template_postgis is_template true")
	for _, database := range []string{"template_postgis", p.database} {
		for _, name := range []string{"postgis", "postgis_topology", "fuzzystrmatch", "postgis_tiger_geocoder"} {
			if installed.PostgresExtension(p.bin, name, "", "") == nil {
				p.sql(database, "create extension if not exists "+name)
			}
		}
	}
}

func (p *postgres) addTimescale() {
	p.conf += "shared_preload_libraries = 'timescaledb'\ntimescaledb.telemetry_level = off\n"
	p.Mention("TS_TUNE_")
	if !p.Hides(recipe.InitDir) {
		for _, database := range []string{"postgres", "template1", p.database} {
			p.sql(database, "create extension if not exists timescaledb cascade")
		}
	}
}

func identifier(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// literal returns a text as a string of SQL or, without its first letter, of postgresql.conf.
func literal(text string) string {
	return "E'" + strings.NewReplacer(`'`, `''`, `\`, `\\`, "\n", `\n`).Replace(text) + "'"
}

// sql has the superuser run statements during the setup.
func (p *postgres) sql(database string, statements ...string) {
	words := []string{"psql", "-Xqw", "-v", "ON_ERROR_STOP=1", "-U", p.superuser}
	for _, s := range statements {
		words = append(words, "-c", s)
	}
	p.setup += "PGDATABASE=" + recipe.Quoted(database) + " PGPASSWORD=" + recipe.Quoted(p.password) + " " +
		recipe.Line(words...)
}
